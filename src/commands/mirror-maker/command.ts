/** `kts mirror-maker`: runs the flows and heartbeats of an mm2.properties file until it is stopped or all flows are cut over. */
import { type FlowPlan, type MirrorMakerPlan, planMirrorMaker } from '../../addons/mirror/mirror-maker/plan.ts';
import { targetTopicOf } from '../../addons/mirror/mirror-maker/policy.ts';
import { printable } from '../../base/printable.ts';
import { Command } from '../../cli/command.ts';
import { usageError } from '../../cli/command-error.ts';
import { withProviders } from '../../cli/connection/target.ts';
import { readPropertiesFile } from '../../cli/files/properties-file.ts';
import { MIRROR_MAKER_CLASS } from '../../cli/java-classes.ts';
import { reportingStart } from '../../cli/nodes/reporting-start.ts';
import { asCommandError, oneLineFailure } from '../../cli/one-line-failure.ts';
import { serviceLogger } from '../../cli/service-logger.ts';
import { STOP_EXIT } from '../../cli/stop-exit-code.ts';
import { Flows } from './flows.ts';
import { mirrorMakerTable } from './options.ts';

const NAME = 'the mirror';

function describeFlow({ label, options: { name, selection, flow } }: FlowPlan): string {
  const topics = `topics ${selection.topics.join(', ') || '(none)'} as ${targetTopicOf(selection.policy, 'TOPIC')}`;
  const places = [...(flow.checkpoints ? [flow.checkpoints.name] : []), ...(flow.commitsGroups ? ['the groups'] : [])];
  return `${label}: mirror ${name}; ${topics}; ${places.length === 0 ? 'no group offsets' : `group offsets in ${places.join(' and ')}`}`;
}

export default class MirrorMaker extends Command<void> {
  static readonly table = mirrorMakerTable;
  static readonly strictFailure = oneLineFailure('connect-mirror-maker');

  /** `--clusters` takes all arguments up to the next option. */
  static withNames(argv: readonly string[]): readonly string[] {
    return argv.flatMap((argument, at) => {
      const option = argv.findLastIndex((argument, index) => index <= at && argument.startsWith('-'));
      return argv[option] === '--clusters' && at > option + 1 ? ['--clusters', argument] : [argument];
    });
  }

  async run(): Promise<void> {
    try {
      await reportingStart(this.context.env, NAME, (onStarted) => this.#run(onStarted));
    } catch (error) {
      throw asCommandError(error);
    }
  }

  async #run(onStarted: () => void): Promise<void> {
    const { context, options } = this;
    const [path, extra] = options.words;
    if (path === undefined) throw usageError('missing configuration file', 'give the path of an mm2.properties file');
    if (extra !== undefined) throw usageError(`unexpected argument '${extra}'`, 'give only one properties file');
    const plan = this.#selected(planMirrorMaker(await withProviders(context, await readPropertiesFile(context, path))));
    if (options.has('daemon') && !options.has('dry-run')) return this.#background(path);
    const log = serviceLogger(this.context, 'mirror', this.options.has('dry-run'));
    for (const warning of plan.warnings) log.warn(warning);
    using flows = await Flows.open(context, plan, log, {
      appends: options.has('append'),
      resumes: options.has('resume'),
    });
    for (const flow of plan.flows) {
      if (options.has('dry-run')) this.print(printable(describeFlow(flow)));
      else log.info(describeFlow(flow));
    }
    if (options.has('dry-run')) return;
    const reason = await flows.run(options.value('metrics'), onStarted);
    if (reason !== undefined) this.exitCode = STOP_EXIT[reason];
  }

  #selected(plan: MirrorMakerPlan): MirrorMakerPlan {
    const targets = this.options.values('clusters');
    const unknown = targets.find((alias) => !plan.aliases.includes(alias));
    if (unknown !== undefined)
      throw usageError(
        `unknown cluster '${unknown}' in --clusters`,
        `use aliases from the file: ${plan.aliases.join(' ')}`,
      );
    const isSelected = ({ targetAlias }: { targetAlias: string }) =>
      targets.length === 0 || targets.includes(targetAlias);
    const flows = plan.flows.filter(isSelected);
    const heartbeats = plan.heartbeats.filter(isSelected);
    if (flows.length > 0) return { ...plan, flows, heartbeats };
    const problem = `no flow leads to ${targets.join(' or ')}`;
    const hint = '--clusters names the targets of flows';
    if (heartbeats.length === 0) throw usageError(problem, hint);
    return {
      ...plan,
      flows,
      heartbeats,
      warnings: [...plan.warnings, `${problem}, so only heartbeats are written; ${hint}`],
    };
  }

  /** Runs this command again as a detached process. */
  async #background(path: string): Promise<void> {
    const { context, options } = this;
    const { startService } = await import('../../cli/nodes/background-start.ts');
    const given = ['clusters', 'append', 'resume', 'metrics'].flatMap((name) =>
      options.has(name) ? [`--${name}`, ...options.values(name)] : [],
    );
    const args = [MIRROR_MAKER_CLASS, path, ...given];
    await startService(context, { name: NAME, args, argv0: 'java', outputName: 'mirrorMaker.out' });
  }

  render(): void {}
}
