/** `verifiable-share-consumer`: the options of kafka-verifiable-share-consumer.sh (argparse4j, without subcommands). */
import { BOOTSTRAP, flag, SHORT_HELP, sameAs, tool, value } from '../../cli/options/table.ts';

export const verifiableShareConsumerTable = tool({
  name: 'verifiable-share-consumer',
  parser: 'argparse4j',
  group: 'Tests and benchmarks',
  summary: 'print the events of a share group member as JSON',
  javaClasses: ['org.apache.kafka.tools.VerifiableShareConsumer'],
  word: sameAs('--topic', 'TOPIC'),
  strictHelpExit: 1,
  options: [
    value('--topic', 'NAME', 'the topic to read', { required: true }),
    value('--group-id', 'GROUP', 'the share group (default: a new group; required in strict mode)', { required: true }),
    value('--max-messages', 'N', 'stop after this many records are acknowledged, or -1 for no limit', {
      type: 'int32',
      default: '-1',
    }),
    value('--acknowledgement-mode', 'MODE', 'auto (with the next poll), sync or async', { default: 'auto' }),
    value('--ack-pattern', 'TYPE,…', 'cycle through these acknowledgement types: accept, release, reject, renew', {
      default: '',
    }),
    value(
      '--offset-reset-strategy',
      'STRATEGY',
      "where the group starts: earliest or latest; stored in the group's configuration",
      {
        default: '',
      },
    ),
    flag('--verbose', 'also print each record'),
    BOOTSTRAP,
    value('--command-config', 'FILE', 'consumer properties file'),
    SHORT_HELP,
  ],
  examples: [
    {
      what: 'release every third record for redelivery',
      line: 'kts verifiable-share-consumer jobs --group-id w --acknowledgement-mode sync --ack-pattern accept,accept,release',
    },
  ],
});
