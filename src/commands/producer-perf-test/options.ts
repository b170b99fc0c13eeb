/** `producer-perf-test`: the options of kafka-producer-perf-test.sh (argparse4j, without subcommands). */
import { BROKERS, DRY_RUN, flag, OUTPUT, SHORT_HELP, sameAs, tool, value } from '../../cli/options/table.ts';

const PAIR = 'KEY=VALUE';

export const producerPerfTestTable = tool({
  name: 'producer-perf-test',
  parser: 'argparse4j',
  group: 'Tests and benchmarks',
  summary: 'measure producer throughput and latency',
  javaClasses: ['org.apache.kafka.tools.ProducerPerformance'],
  word: sameAs('--topic', 'TOPIC'),
  strictHelpExit: 1,
  options: [
    value('--topic', 'NAME', 'the topic to write to', { required: true }),
    value('--num-records', 'N', 'the number of records to send (default: 100000; required in strict mode)', {
      required: true,
      type: 'int64',
    }),
    value('--record-size', 'BYTES', 'send random values of this size (default: 100)', {
      type: 'int32',
    }),
    value('--payload-file', 'FILE', 'send values picked at random from this file'),
    flag('--payload-monotonic', 'send the values 0, 1, 2 and so on'),
    value('--payload-delimiter', 'TEXT', 'the separator between values in --payload-file', { default: '\\n' }),
    value('--throughput', 'N', 'records per second, or -1 for no limit (default: -1; required in strict mode)', {
      required: true,
      type: 'double',
    }),
    value('--record-key-range', 'N', 'use keys from 0 to N-1', { type: 'int32' }),
    value('--key-distribution', 'TYPE', 'how to choose keys: none, range (round-robin) or random', { default: 'none' }),
    value('--random-seed', 'N', 'the seed for random values and keys', { type: 'int64', default: '0' }),
    value('--warmup-records', 'N', 'the number of initial records to exclude from an extra steady-state summary', {
      type: 'int64',
      default: '0',
    }),
    value('--reporting-interval', 'MS', 'the interval between progress lines', { type: 'int64', default: '5000' }),
    flag('--print-metrics', "print the client's metrics at the end"),
    value('--transactional-id', 'ID', 'use transactions with this transactional id'),
    value('--transaction-duration-ms', 'MS', 'use transactions, and commit at this interval (default: 3000)', {
      type: 'int64',
    }),
    OUTPUT,
    BROKERS,
    value('--command-property', PAIR, 'one or more producer properties', { takesAll: true }),
    value('--producer-props', PAIR, 'deprecated', { takesAll: true, replacedBy: '--command-property' }),
    value('--command-config', 'FILE', 'producer properties file'),
    value('--producer.config', 'FILE', 'deprecated', { replacedBy: '--command-config' }),
    DRY_RUN,
    SHORT_HELP,
  ],
  exclusive: [{ options: ['--record-size', '--payload-file', '--payload-monotonic'], oneRequired: true }],
  examples: [
    { what: 'send a million records as fast as possible', line: 'kts producer-perf-test orders --num-records 1000000' },
    {
      what: 'measure latency at a fixed rate',
      line: 'kts producer-perf-test orders --throughput 5000 --record-size 500',
    },
  ],
});
