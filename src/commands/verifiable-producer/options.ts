/** `verifiable-producer`: the options of kafka-verifiable-producer.sh (argparse4j, without subcommands). */
import { BROKERS, DRY_RUN, SHORT_HELP, sameAs, tool, value } from '../../cli/options/table.ts';

const NUMBER = { type: 'int32' } as const;

export const verifiableProducerTable = tool({
  name: 'verifiable-producer',
  parser: 'argparse4j',
  group: 'Tests and benchmarks',
  summary: 'produce numbers, and print each result as JSON',
  javaClasses: ['org.apache.kafka.tools.VerifiableProducer'],
  word: sameAs('--topic', 'TOPIC'),
  strictHelpExit: 1,
  options: [
    value('--topic', 'NAME', 'the topic to write to', { required: true }),
    value('--max-messages', 'N', 'the number of records to send, or -1 for no limit', { ...NUMBER, default: '-1' }),
    value('--throughput', 'N', 'approximate records per second, or -1 for no limit', { ...NUMBER, default: '-1' }),
    value('--acks', 'N', "the producer's acks: 0, 1, or -1 for all", { ...NUMBER, default: '-1' }),
    value('--message-create-time', 'MS', 'the timestamp of the first record, in ms since the epoch', {
      type: 'int64',
      default: '-1',
    }),
    value('--value-prefix', 'N', 'prefix each value with this number and a dot', NUMBER),
    value('--repeating-keys', 'N', 'cycle through the keys 0 to N-1', NUMBER),
    BROKERS,
    value('--command-config', 'FILE', 'producer properties file'),
    value('--producer.config', 'FILE', 'deprecated', { replacedBy: '--command-config' }),
    DRY_RUN,
    SHORT_HELP,
  ],
  examples: [
    { what: 'send 100 records per second until Ctrl-C', line: 'kts verifiable-producer orders --throughput 100' },
    {
      what: 'show the records that failed',
      line: 'kts verifiable-producer orders --max-messages 1000 | grep _error',
    },
  ],
});
