/** `verifiable-consumer`: the options of kafka-verifiable-consumer.sh (argparse4j, without subcommands). */
import { BOOTSTRAP, flag, SHORT_HELP, sameAs, tool, value } from '../../cli/options/table.ts';

const NUMBER = { type: 'int32' } as const;

export const verifiableConsumerTable = tool({
  name: 'verifiable-consumer',
  parser: 'argparse4j',
  group: 'Tests and benchmarks',
  summary: 'print the events of a group member as JSON',
  javaClasses: ['org.apache.kafka.tools.VerifiableConsumer'],
  word: sameAs('--topic', 'TOPIC'),
  strictHelpExit: 1,
  options: [
    value('--topic', 'NAME', 'the topic to read', { required: true }),
    value('--group-id', 'GROUP', 'the consumer group (default: a new group; required in strict mode)', {
      required: true,
    }),
    value('--group-instance-id', 'ID', 'a static member id, which avoids a rebalance on restart'),
    value('--group-protocol', 'PROTOCOL', 'classic or consumer', { default: 'classic' }),
    value('--group-remote-assignor', 'NAME', 'the server-side assignor, for the consumer protocol'),
    value('--assignment-strategy', 'CLASS', 'the client-side assignor, for the classic protocol', {
      default: 'org.apache.kafka.clients.consumer.RangeAssignor',
    }),
    value('--max-messages', 'N', 'the number of records to read, or -1 for no limit', { ...NUMBER, default: '-1' }),
    value('--session-timeout', 'MS', "the consumer's session timeout", NUMBER),
    value('--reset-policy', 'POLICY', 'where to start without a committed offset: earliest, latest or none', {
      default: 'earliest',
    }),
    flag('--verbose', 'also print each record'),
    flag('--enable-autocommit', 'commit at intervals instead of after each poll'),
    value('--close-timeout', 'MS', 'how long to wait when leaving the group', { ...NUMBER, default: '30000' }),
    BOOTSTRAP,
    value('--command-config', 'FILE', 'consumer properties file'),
    value('--consumer.config', 'FILE', 'deprecated', { replacedBy: '--command-config' }),
    SHORT_HELP,
  ],
  examples: [
    { what: 'watch the rebalances of a group', line: 'kts verifiable-consumer orders --group-id billing' },
    { what: 'print the first ten records', line: 'kts verifiable-consumer orders --max-messages 10 --verbose' },
  ],
});
