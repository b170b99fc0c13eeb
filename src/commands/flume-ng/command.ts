/** `kts flume-ng agent`: runs a Flume agent file until it is stopped, and restarts the agent when the file changes. */
import { dirname, resolve } from 'node:path';
import { describeFlow, startAgent } from '../../addons/collector/flume/agent.ts';
import { readAgentFile } from '../../addons/collector/flume/agent-file.ts';
import type { AgentHost } from '../../addons/collector/flume/components.ts';
import { type AgentPlan, planAgent } from '../../addons/collector/flume/plan.ts';
import { EXIT } from '../../base/kts-error.ts';
import { causeText } from '../../base/logger.ts';
import { printable } from '../../base/printable.ts';
import { Command, type StopReason } from '../../cli/command.ts';
import { CommandError, usageError } from '../../cli/command-error.ts';
import { asCommandError, oneLineFailure } from '../../cli/one-line-failure.ts';
import { serviceLogger } from '../../cli/service-logger.ts';
import { STOP_EXIT } from '../../cli/stop-exit-code.ts';
import { versionText } from '../../cli/version-text.ts';
import { systemProperties } from '../../config/sources/java-options.ts';
import { nodeProcesses } from '../../runtime/process/processes.ts';
import { pause } from '../../runtime/scheduling/deadline.ts';
import { flumeNgTable } from './options.ts';

const EXAMPLE = 'for example: flume-ng agent -n a1 -f agent.conf';
const RELOAD_CHECK_MS = 30_000;
const MAX_FILE_BYTES = 16 * 1024 * 1024;
/** Options of Flume's script that locate Java code. Each takes a value. */
const CLASS_PATH_OPTIONS = ['--classpath', '-C', '--plugins-path'];

export default class FlumeNg extends Command<void> {
  static readonly table = flumeNgTable;
  static readonly strictFailure = oneLineFailure('flume-ng');

  /** Translates `-Dname=value`, and drops the options that only concern a JVM. */
  static withNames(argv: readonly string[]): readonly string[] {
    return argv.flatMap((argument, at) => {
      if (CLASS_PATH_OPTIONS.includes(argument) || CLASS_PATH_OPTIONS.includes(argv[at - 1] ?? '')) return [];
      if (argument.startsWith('-X')) return [];
      if (argument.startsWith('-D')) return [`--property=${argument.slice(2)}`];
      if (at === 0 && argument === 'help') return ['--help'];
      return [argument === '--dryrun' ? '--dry-run' : argument];
    });
  }

  async run(): Promise<void> {
    const { options } = this;
    const [action, extra] = options.words;
    if (action === undefined) throw usageError('missing command', EXAMPLE);
    if (action === 'version') return this.context.output.out(versionText());
    if (action !== 'agent') throw usageError(`unsupported command '${action}'`, EXAMPLE);
    const name = options.value('name');
    const file = options.value('conf-file');
    if (name === undefined) throw usageError('missing --name', EXAMPLE);
    if (file === undefined) throw usageError('missing --conf-file', EXAMPLE);
    const path = resolve(nodeProcesses.workingDirectory, file);
    const host = this.#host(path);
    // Flume ignores further arguments, and published commands rely on that.
    if (extra !== undefined) host.log.warn(`the argument '${extra}' is ignored`);
    if (host.systemProperties.has('flume.monitoring.type')) host.log.warn('flume.monitoring.type has no effect in kts');
    const plan = async (bytes: Buffer): Promise<AgentPlan> => {
      const planned = await planAgent(name, readAgentFile(bytes, name, host), host);
      for (const warning of planned.warnings) host.log.warn(warning);
      return planned;
    };
    try {
      if (options.has('dry-run'))
        for (const flow of (await plan(this.#read(path))).flows) this.print(printable(describeFlow(flow)));
      else await this.#runAgent(path, host, plan);
    } catch (error) {
      throw asCommandError(error);
    }
  }

  #host(path: string): AgentHost {
    const { runtime, env } = this.context;
    const { workingDirectory, homeDirectory, hostname } = nodeProcesses;
    const properties = new Map([
      ['user.home', homeDirectory],
      ['user.dir', workingDirectory],
      ...systemProperties(env['JAVA_OPTS']),
    ]);
    for (const pair of this.options.values('property')) {
      const [key = '', ...value] = pair.split('=');
      properties.set(key, value.join('='));
    }
    const conf = this.options.values('conf').map((directory) => resolve(workingDirectory, directory));
    return {
      ...{ runtime, env, workingDirectory, homeDirectory, hostname },
      systemProperties: properties,
      moduleDirectories: [...new Set([dirname(path), ...conf])],
      log: serviceLogger(this.context, 'flume', this.options.has('dry-run')),
    };
  }

  #read(path: string): Buffer {
    try {
      return this.context.runtime.files.readFileSync(path, MAX_FILE_BYTES);
    } catch (error) {
      const isMissing = (error as NodeJS.ErrnoException).code === 'ENOENT';
      throw new CommandError(isMissing ? `file not found: ${path}` : `cannot read ${path}: ${causeText(error)}`, {
        stage: 'start',
        hint: 'pass the agent file with --conf-file',
        exitCode: isMissing ? EXIT.notFound : EXIT.usage,
      });
    }
  }

  async #runAgent(path: string, host: AgentHost, plan: (bytes: Buffer) => Promise<AgentPlan>): Promise<void> {
    let ended: { why: StopReason } | { error: unknown } | undefined;
    const stop = new AbortController();
    const end = (outcome: typeof ended): void => {
      ended ??= outcome;
      stop.abort();
    };
    const fail = (error: unknown) => end({ error });
    let bytes = this.#read(path);
    const first = await plan(bytes);
    const release = this.context.onStop((why) => end({ why }));
    try {
      let agent = await startAgent(first, host, fail);
      while (ended === undefined) {
        await pause(host.runtime, RELOAD_CHECK_MS, { signal: stop.signal });
        if (ended !== undefined || this.options.has('no-reload-conf')) continue;
        let changed: AgentPlan;
        try {
          const previous = bytes;
          bytes = this.#read(path);
          if (bytes.equals(previous)) continue;
          changed = await plan(bytes);
        } catch (error) {
          host.log.error(`keeping the running configuration: ${causeText(error)}`);
          continue;
        }
        host.log.info(`Restarting, because ${path} has changed`);
        await agent.stop();
        agent = await startAgent(changed, host, fail);
      }
      await agent.stop();
      if ('error' in ended) throw ended.error;
      host.log.info('Stopped');
      if (this.strict) this.exitCode = STOP_EXIT[ended.why];
    } finally {
      release();
    }
  }

  render(): void {}
}
