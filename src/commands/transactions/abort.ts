/** How `transactions` ends a transaction: in one partition, or through the coordinator of its id. */
import { partitionText } from '../../admin/partition-list.ts';
import { type TransactionsClient, transactionAt } from '../../admin/transactions.ts';
import { EXIT } from '../../base/kts-error.ts';
import { abortTransaction, fenceProducer, type TransactionToAbort } from '../../client/admin/transactions.ts';
import { CommandError, usageError } from '../../console/command-error.ts';
import type { ParsedOptions } from '../../console/parser/parsed-options.ts';
import { partitionOf, transactionOf } from './describe.ts';
import { explained } from './errors.ts';

const UNIDENTIFIED =
  'The transaction to abort must be identified either with --start-offset (for brokers on 3.0 or above) or with --producer-id, --producer-epoch, and --coordinator-epoch (for older brokers)';

interface Mode {
  readonly isStrict: boolean;
  /** Nothing is changed: the lines tell what would be. */
  readonly isRehearsal: boolean;
}

async function transactionToAbort(
  { cluster }: TransactionsClient,
  options: ParsedOptions,
): Promise<TransactionToAbort> {
  const partition = partitionOf(options);
  const startOffset = options.integer('start-offset');
  const producerId = options.integer('producer-id');
  if (startOffset === undefined) {
    if (producerId === undefined) throw usageError('which transaction?', 'add --start-offset', UNIDENTIFIED);
    const [producerEpoch, coordinatorEpoch] = ['producer-epoch', 'coordinator-epoch'].map((name) => {
      const epoch = options.integer(name);
      if (epoch !== undefined) return epoch;
      throw usageError(
        `--producer-id needs --${name}`,
        'or give --start-offset',
        `Missing required argument --${name}`,
      );
    }) as [number, number];
    return { ...partition, producerId, producerEpoch, coordinatorEpoch: Math.max(0, coordinatorEpoch) };
  }
  const name = partitionText(partition);
  const request = transactionAt(cluster, partition, startOffset);
  const found = await explained(`Failed to validate producer state for partition ${name}`, request);
  if (found !== undefined) return found;
  throw new CommandError(`no open transaction begins at offset ${startOffset} of ${name}`, {
    stage: 'run',
    exitCode: EXIT.notFound,
    strictText: `Could not find any open transactions starting at offset ${startOffset} on partition ${name}`,
    hint: `kts transactions describe-producers --topic ${partition.topic} --partition ${partition.partition} shows where they begin`,
  });
}

/** Returns what there is to print: in a rehearsal what would be done, else nothing. */
async function abort(client: TransactionsClient, options: ParsedOptions, isRehearsal: boolean): Promise<string[]> {
  const one = await transactionToAbort(client, options);
  const name = partitionText(one);
  if (isRehearsal) return [`Would abort the transaction of producer ${one.producerId} in ${name}.`];
  const spec = `AbortTransactionSpec(topicPartition=${name}, producerId=${one.producerId}, producerEpoch=${one.producerEpoch}, coordinatorEpoch=${one.coordinatorEpoch})`;
  await explained(`Failed to abort transaction ${spec}`, abortTransaction(client.cluster, one));
  return [];
}

/** Kafka's tool takes an id that is not there as well, and leaves it behind. */
async function terminate(client: TransactionsClient, id: string, { isStrict, isRehearsal }: Mode): Promise<string[]> {
  const known = isStrict ? undefined : await transactionOf(client, id);
  if (isRehearsal && known !== undefined) {
    return [`Would fence producer ${known.producerId} of ${id}, whose transaction is in the state ${known.state}.`];
  }
  const request = fenceProducer(client.cluster, client.coordinators, id);
  const reason = () => `InitProducerId request for transactionalId \`${id}\` failed due to unexpected error`;
  await explained(`Failed to force terminate transactionalId \`${id}\``, request, reason);
  return [];
}

export function end(client: TransactionsClient, options: ParsedOptions, mode: Mode): Promise<string[]> {
  if (options.subcommand === 'abort') return abort(client, options, mode.isRehearsal);
  return terminate(client, options.value('transactionalId') ?? options.value('transactional-id') ?? '', mode);
}
