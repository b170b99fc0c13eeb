/** `connect-standalone.sh`: runs a worker that keeps its connectors in memory, and starts it with the given files. */
import {
  flatConfig,
  type NewConnector,
  newConnector,
  parseObject,
} from '../../addons/connect/worker/connector-request.ts';
import { isJsonDefinition } from '../../admin/connectors/definition.ts';
import { isObject } from '../../base/is-object.ts';
import { KtsError } from '../../base/kts-error.ts';
import { Command } from '../../cli/command.ts';
import { CommandError, usageError } from '../../cli/command-error.ts';
import { readPropertiesFile } from '../../cli/files/properties-file.ts';
import { readText } from '../../cli/files/text-file.ts';
import { CONNECT_STANDALONE_CLASS } from '../../cli/java-classes.ts';
import { oneLineFailure } from '../../cli/one-line-failure.ts';
import { runWorker } from '../shared/connect-run.ts';
import { connectStandaloneTable } from './options.ts';

export default class ConnectStandalone extends Command<void> {
  static readonly table = connectStandaloneTable;
  static readonly strictFailure = oneLineFailure('connect-standalone');

  run(): Promise<void> {
    const { context, options } = this;
    const [file, ...connectorFiles] = options.words;
    if (file === undefined)
      throw usageError('missing properties file', "give the worker's file, then the connectors' files");
    return runWorker(context, options, {
      word: CONNECT_STANDALONE_CLASS,
      outputName: 'connectStandalone.out',
      mode: 'standalone',
      trustsLocalUsers: true,
      read: async () => ({
        properties: await readPropertiesFile(context, file),
        connectors: await Promise.all(connectorFiles.map((path) => this.#readConnector(path))),
      }),
    });
  }

  /** As in Kafka, the content decides: properties, a flat JSON object, or the body of `POST /connectors`. */
  async #readConnector(path: string): Promise<NewConnector> {
    const text = await readText(this.context, path);
    try {
      const object = isJsonDefinition(text)
        ? parseObject(text.trim())
        : Object.fromEntries(await readPropertiesFile(this.context, path));
      if (isObject(object['config'])) return newConnector(object);
      const { name, ...config } = flatConfig(object);
      return newConnector({ name, config });
    } catch (error) {
      const lacksPath = error instanceof KtsError && !(error instanceof CommandError);
      throw lacksPath ? usageError(`${path}: ${error.message}`, error.hint) : error;
    }
  }

  render(): void {}
}
