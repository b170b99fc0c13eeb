/** `connect-distributed.sh`: runs a distributed Connect worker from its file, without the defaults of `kts connect`. */
import { Command } from '../../cli/command.ts';
import { usageError } from '../../cli/command-error.ts';
import { readPropertiesFile } from '../../cli/files/properties-file.ts';
import { CONNECT_DISTRIBUTED_CLASS } from '../../cli/java-classes.ts';
import { oneLineFailure } from '../../cli/one-line-failure.ts';
import { runWorker } from '../shared/connect-run.ts';
import { connectDistributedTable } from './options.ts';

export default class ConnectDistributed extends Command<void> {
  static readonly table = connectDistributedTable;
  static readonly strictFailure = oneLineFailure('connect-distributed');

  run(): Promise<void> {
    const { context, options } = this;
    const [file, extra] = options.words;
    if (file === undefined)
      throw usageError('missing properties file', 'give one, or run kts connect, which needs none');
    if (extra !== undefined) {
      throw usageError(
        `unexpected argument '${extra}'`,
        'create the connectors of a distributed worker with the REST API',
      );
    }
    return runWorker(context, options, {
      word: CONNECT_DISTRIBUTED_CLASS,
      outputName: 'connectDistributed.out',
      mode: 'distributed',
      trustsLocalUsers: true,
      read: async () => ({ properties: await readPropertiesFile(context, file) }),
    });
  }

  render(): void {}
}
