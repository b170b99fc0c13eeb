/** `kts schema-registry`: runs a schema registry until it is stopped. It also serves as `schema-registry-start`. */
import { registryConfig } from '../../addons/registry/config.ts';
import { startRegistry } from '../../addons/registry/registry.ts';
import { Command } from '../../cli/command.ts';
import { usageError } from '../../cli/command-error.ts';
import { reportingStart } from '../../cli/nodes/reporting-start.ts';
import { oneLineFailure } from '../../cli/one-line-failure.ts';
import { schemaRegistryTable } from './options.ts';
import { propertiesOf } from './properties.ts';

/** Confluent's registry logs this line when it is ready, and scripts wait for it. */
const READY_LINE = 'Server started, listening for requests...';
const NAME = 'the registry';

export default class SchemaRegistry extends Command<void> {
  static readonly table = schemaRegistryTable;
  static readonly strictFailure = oneLineFailure('schema-registry-start');

  run(): Promise<void> {
    return reportingStart(this.context.env, NAME, (onStarted) => this.#run(onStarted));
  }

  async #run(onStarted: () => void): Promise<void> {
    const { context, options } = this;
    const [, extra] = options.words;
    if (extra !== undefined) throw usageError(`unexpected argument '${extra}'`, 'give only one properties file');
    const config = await registryConfig(await propertiesOf(context, options), context.env, context.runtime.files);
    if (options.has('daemon')) return this.#background();
    const stop = new AbortController();
    const stopped = new Promise((resolve) => stop.signal.addEventListener('abort', resolve));
    const release = context.onStop(() => stop.abort());
    try {
      const log = (line: string): void => this.report(line);
      const registry = await startRegistry({ config, runtime: context.runtime, log, signal: stop.signal });
      this.print(`schema registry: ${registry.url}`);
      if (this.strict || context.env['KTS_CONTAINER']) this.print(READY_LINE);
      context.output.flush();
      onStarted();
      await stopped;
      await registry.close();
    } catch (error) {
      if (!stop.signal.aborted) throw error;
    } finally {
      release();
    }
  }

  /** Runs this command again as a detached process. */
  async #background(): Promise<void> {
    const { context, options } = this;
    const { forwardedArguments, startService } = await import('../../cli/nodes/background-start.ts');
    const args = ['schema-registry', ...forwardedArguments(options)];
    await startService(context, { name: NAME, args, argv0: 'kts', outputName: 'schema-registry.out' });
  }

  render(): void {}
}
