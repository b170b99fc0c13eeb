/** `kts connect`: runs a distributed Connect worker, which needs no configuration file. */
import { resolve } from 'node:path';
import { HTTPS_PREFIX } from '../../addons/connect/rest/config.ts';
import { withWorkerDefaults } from '../../addons/connect/worker/config.ts';
import { Command } from '../../cli/command.ts';
import { usageError } from '../../cli/command-error.ts';
import { parsePairs, readPropertiesFile } from '../../cli/files/properties-file.ts';
import { oneLineFailure } from '../../cli/one-line-failure.ts';
import { connectProperties, defaultConnectListener } from '../../config/sources/connect-environment.ts';
import { nodeProcesses } from '../../runtime/process/processes.ts';
import { USERS_FILE } from '../../security/http-service.ts';
import { runWorker } from '../shared/connect-run.ts';
import { applyConnection, applyListener, usersFileOf } from '../shared/service-options.ts';
import { connectTable } from './options.ts';

export default class Connect extends Command<void> {
  static readonly table = connectTable;
  static readonly strictFailure = oneLineFailure('connect');

  run(): Promise<void> {
    const read = async () => ({ properties: await this.#properties() });
    return runWorker(this.context, this.options, {
      word: 'connect',
      outputName: 'connect.out',
      mode: 'distributed',
      trustsLocalUsers: false,
      read,
    });
  }

  async #properties(): Promise<Map<string, string>> {
    const { context, options } = this;
    const [file, extra] = options.words;
    if (extra !== undefined) {
      throw usageError(`unexpected argument '${extra}'`, 'to start connectors from files, use kts connect-standalone');
    }
    const properties = file === undefined ? connectProperties(context.env) : await readPropertiesFile(context, file);
    for (const [key, value] of parsePairs(options.values('override'))) properties.set(key, value);
    if (properties.has('offset.storage.file.filename') && !properties.has('offset.storage.topic')) {
      throw usageError('offset.storage.file.filename is for a standalone worker', 'use kts connect-standalone');
    }
    await applyConnection(context, options, properties, {
      prefix: '',
      isConfigured: properties.has('bootstrap.servers'),
    });
    const fallback = defaultConnectListener((key) => properties.get(key)?.trim(), context.env);
    await applyListener(context, options, properties, { fallback, tlsPrefix: HTTPS_PREFIX });
    const group = options.value('group');
    const pluginPath = options.value('plugin-path');
    const usersFile = usersFileOf(options);
    if (group !== undefined) properties.set('group.id', group);
    if (pluginPath !== undefined) properties.set('plugin.path', resolve(nodeProcesses.workingDirectory, pluginPath));
    if (usersFile !== undefined) properties.set(USERS_FILE, usersFile);
    return withWorkerDefaults(properties);
  }

  render(): void {}
}
