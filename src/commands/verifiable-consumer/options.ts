/** `verifiable-consumer`: the options of kafka-verifiable-consumer.sh (argparse4j, without subcommands). */
import { SHORT_HELP } from '../../console/options/global-options.ts';
import { flag, tool, value } from '../../console/options/table.ts';

const NUMBER = { type: 'int32' } as const;

export const verifiableConsumerTable = tool({
  name: 'verifiable-consumer',
  parser: 'argparse4j',
  summary: 'read as a member of a group, and print as JSON all that happens',
  word: { name: 'TOPIC', help: 'the same as --topic' },
  strictHelpExit: 1,
  hidden: true,
  options: [
    value('--topic', 'NAME', 'what is read', { required: true }),
    value('--group-id', 'GROUP', 'the group that reads (default here: a new one)', { required: true }),
    value('--group-instance-id', 'ID', 'a name that lasts, so that a restart needs no rebalance'),
    value('--group-protocol', 'HOW', 'classic or consumer', { default: 'classic' }),
    value('--group-remote-assignor', 'NAME', "the broker's assignor, with the protocol consumer"),
    value('--assignment-strategy', 'CLASS', 'the assignor, with the protocol classic', {
      default: 'org.apache.kafka.clients.consumer.RangeAssignor',
    }),
    value('--max-messages', 'N', 'how many; -1: until it is stopped', { ...NUMBER, default: '-1' }),
    value('--session-timeout', 'MS', 'a member that is silent for so long is out', NUMBER),
    value('--reset-policy', 'HOW', 'earliest, latest or none: where to begin without an offset', {
      default: 'earliest',
    }),
    flag('--verbose', 'a line for each record too'),
    flag('--enable-autocommit', 'commit at intervals instead of after each poll'),
    value('--close-timeout', 'MS', 'the longest time to leave the group', { ...NUMBER, default: '30000' }),
    value('--bootstrap-server', 'HOST:PORT,…', 'the brokers to ask first', { required: true }),
    value('--command-config', 'FILE', 'properties for the consumer'),
    value('--consumer.config', 'FILE', 'the old name', { replacedBy: '--command-config' }),
    SHORT_HELP,
  ],
  examples: [
    { what: 'watch the rebalances of a group', line: 'kts verifiable-consumer orders --group-id billing' },
    { what: 'the first ten records', line: 'kts verifiable-consumer orders --max-messages 10 --verbose' },
  ],
});
