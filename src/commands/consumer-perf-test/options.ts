/** `consumer-perf-test`: the options of kafka-consumer-perf-test.sh. */
import {
  BOOTSTRAP,
  COMMAND_CONFIG,
  flag,
  HELP,
  maybe,
  OUTPUT,
  sameAs,
  tool,
  VERSION,
  value,
} from '../../cli/options/table.ts';

export const consumerPerfTestTable = tool({
  name: 'consumer-perf-test',
  parser: 'joptsimple',
  group: 'Tests and benchmarks',
  summary: 'measure consumer throughput',
  javaClasses: ['org.apache.kafka.tools.ConsumerPerformance', 'kafka.tools.ConsumerPerformance'],
  word: sameAs('--topic', 'TOPIC'),
  options: [
    value('--topic', 'NAME', 'the topic to read'),
    value('--include', 'PATTERN', 'read all topics that match this regex'),
    value(
      '--num-records',
      'N',
      'the number of records to read (default: all existing records; required in strict mode)',
      {
        required: true,
        type: 'int64',
      },
    ),
    value('--messages', 'N', 'deprecated', { type: 'int64', replacedBy: '--num-records' }),
    value('--group', 'GROUP', 'the consumer group (default: a new group)'),
    flag('--from-latest', 'start at the latest offset if the group has no committed offset'),
    maybe('--timeout', 'MS', 'how long to wait for the next record', { type: 'int64', default: '10000' }),
    value('--fetch-size', 'BYTES', 'the maximum bytes to fetch per partition and request', {
      type: 'int32',
      default: '1048576',
    }),
    value('--socket-buffer-size', 'BYTES', 'ignored; the operating system sizes the socket buffer', {
      type: 'int32',
      default: '2097152',
    }),
    flag('--show-detailed-stats', 'print statistics for each interval instead of a final summary'),
    value('--reporting-interval', 'MS', 'the interval for --show-detailed-stats', { type: 'int64', default: '5000' }),
    value('--date-format', 'PATTERN', 'the Java SimpleDateFormat pattern for times', {
      default: 'yyyy-MM-dd HH:mm:ss:SSS',
    }),
    flag('--hide-header', 'omit the header line'),
    flag('--print-metrics', "print the client's metrics at the end"),
    OUTPUT,
    BOOTSTRAP,
    value('--command-property', 'KEY=VALUE', 'a consumer property; may be repeated', { many: true }),
    COMMAND_CONFIG,
    value('--consumer.config', 'FILE', 'deprecated', { type: 'file', replacedBy: '--command-config' }),
    HELP,
    VERSION,
  ],
  examples: [
    { what: 'measure how fast a topic can be read', line: 'kts consumer-perf-test orders' },
    {
      what: 'print statistics every second',
      line: 'kts consumer-perf-test orders --show-detailed-stats --reporting-interval 1000',
    },
  ],
});
