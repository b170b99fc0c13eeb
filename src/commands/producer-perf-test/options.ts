/** `producer-perf-test`: the options of kafka-producer-perf-test.sh (argparse4j, without subcommands). */
import { flag, OUTPUT, tool, value } from '../../console/options/table.ts';

const PAIR = 'KEY=VALUE';

export const producerPerfTestTable = tool({
  name: 'producer-perf-test',
  parser: 'argparse4j',
  summary: 'measure how many records a second brokers take, and how soon',
  word: { name: 'TOPIC', help: 'the same as --topic' },
  strictHelpExit: 1,
  options: [
    value('--topic', 'NAME', 'where the records go', { required: true }),
    value('--num-records', 'N', 'how many (default here: 100000)', { required: true, type: 'int64' }),
    value('--record-size', 'BYTES', 'random letters of this length (default here: 100)', { type: 'int32' }),
    value('--payload-file', 'FILE', 'values from this file instead, chosen at random'),
    flag('--payload-monotonic', 'the values 0, 1, 2 … instead'),
    value('--payload-delimiter', 'TEXT', 'what stands between the values of the file', { default: '\\n' }),
    value('--throughput', 'N', 'records a second; -1: as many as possible (default here)', {
      required: true,
      type: 'double',
    }),
    value('--record-key-range', 'N', 'keys from 0 up to below this', { type: 'int32' }),
    value('--key-distribution', 'HOW', 'none, range (one after the other) or random', { default: 'none' }),
    value('--random-seed', 'N', 'another number gives other values and keys', { type: 'int64', default: '0' }),
    value('--warmup-records', 'N', 'the first ones are left out of a second summary', { type: 'int64', default: '0' }),
    value('--reporting-interval', 'MS', 'time between two lines', { type: 'int64', default: '5000' }),
    flag('--print-metrics', 'print the counters of the client at the end'),
    value('--transactional-id', 'ID', 'send in transactions with this id'),
    value('--transaction-duration-ms', 'MS', 'send in transactions that last so long (default 3000)', {
      type: 'int64',
    }),
    OUTPUT,
    value('--bootstrap-server', 'HOST:PORT,…', 'the brokers to ask first'),
    value('--command-property', PAIR, 'properties for the producer; takes several', { takesAll: true }),
    value('--producer-props', PAIR, 'the old name', { takesAll: true, replacedBy: '--command-property' }),
    value('--command-config', 'FILE', 'a file of such properties'),
    value('--producer.config', 'FILE', 'the old name', { replacedBy: '--command-config' }),
    flag('--help', 'print this page', { short: '-h' }),
  ],
  exclusive: [{ options: ['--record-size', '--payload-file', '--payload-monotonic'], oneRequired: true }],
  examples: [
    { what: 'as quick as it gets', line: 'kts producer-perf-test orders --num-records 1000000' },
    { what: 'latencies at a steady load', line: 'kts producer-perf-test orders --throughput 5000 --record-size 500' },
  ],
});
