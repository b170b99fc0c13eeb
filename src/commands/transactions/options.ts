/** `transactions`: the options of kafka-transactions.sh. */
import { KAFKA_COMMIT } from '../../base/versions.ts';
import { SHORT_HELP } from '../../console/options/global-options.ts';
import {
  BROKERS,
  COMMAND_CONFIG,
  DRY_RUN,
  flag,
  type OptionRow,
  OUTPUT,
  type Subcommand,
  tool,
  value,
  WATCH,
} from '../../console/options/table.ts';

const CONNECTION: readonly OptionRow[] = [BROKERS, COMMAND_CONFIG];
const ID = 'the id that the producer has in its transactional.id';
const TOPIC = value('--topic', 'TOPIC', 'the topic', { required: true });
const PARTITION = value('--partition', 'N', 'the partition', { type: 'int32', required: true });
const number = (name: string, type: 'int16' | 'int32' | 'int64', help: string) => value(name, 'N', help, { type });

/** In default mode the connection stands anywhere. */
function command(name: string, summary: string, options: readonly OptionRow[]): Subcommand {
  const anywhere = CONNECTION.map((row) => ({ ...row, ktsOnly: true }));
  return { name, summary, options: [SHORT_HELP, ...options, ...anywhere], exclusive: [] };
}

export const transactionsTable = tool({
  name: 'transactions',
  parser: 'argparse4j',
  summary: 'show transactions, find those that hang, and end them',
  strictHelpExit: 1,
  strictVersionNote: ` (Commit:${KAFKA_COMMIT})`,
  options: [SHORT_HELP, flag('--version', 'print the version', { short: '-v' }), ...CONNECTION],
  exclusive: [{ options: ['--bootstrap-server'], oneRequired: true }],
  subcommands: [
    command('list', 'list the transactional ids that the brokers know', [
      value('--duration-filter', 'MS', 'only transactions that have lasted longer', { type: 'int64' }),
      value('--transactional-id-pattern', 'REGEX', 'only ids that this regular expression matches as a whole'),
      OUTPUT,
      WATCH,
    ]),
    command('describe', 'show the transaction of one id', [
      value('--transactional-id', 'ID', ID, { required: true }),
      OUTPUT,
      WATCH,
    ]),
    command('describe-producers', 'list the producers that a partition remembers', [
      number('--broker-id', 'int32', 'as the replica on this broker remembers them (default: the leader)'),
      TOPIC,
      PARTITION,
      OUTPUT,
      WATCH,
    ]),
    command('abort', 'end a transaction that hangs in a partition', [
      TOPIC,
      PARTITION,
      number('--start-offset', 'int64', 'where the transaction begins, as find-hanging shows it'),
      number('--producer-id', 'int64', 'its producer instead, for brokers before 3.0'),
      number('--producer-epoch', 'int16', 'with --producer-id'),
      number('--coordinator-epoch', 'int32', 'with --producer-id'),
      DRY_RUN,
    ]),
    command('find-hanging', 'list transactions that are open although no coordinator knows of them', [
      number('--broker-id', 'int32', 'search the partitions of this broker'),
      value('--max-transaction-timeout', 'MINUTES', 'leave out transactions that are younger', {
        type: 'int32',
        default: '15',
      }),
      value('--topic', 'TOPIC', 'search this topic'),
      number('--partition', 'int32', 'search this partition of the topic'),
      OUTPUT,
    ]),
    command('forceTerminateTransaction', 'end the open transaction of an id, and fence its producer', [
      value('--transactionalId', 'ID', ID, { required: true }),
      DRY_RUN,
    ]),
    {
      ...command('force-terminate', 'the same, with names as those of the others', [
        value('--transactional-id', 'ID', ID, { required: true }),
        DRY_RUN,
      ]),
      ktsOnly: true,
    },
  ],
  examples: [
    { what: 'transactions that have been open for a minute', line: 'kts transactions list --duration-filter 60000' },
    { what: 'what holds up the consumers of a topic', line: 'kts transactions find-hanging --topic orders' },
    {
      what: 'and its end',
      line: 'kts transactions abort --topic orders --partition 0 --start-offset 4711',
    },
  ],
});
