/** `share-consumer-perf-test`: the options of kafka-share-consumer-perf-test.sh. */
import { BOOTSTRAP, flag, HELP, maybe, OUTPUT, sameAs, tool, VERSION, value } from '../../cli/options/table.ts';

const INT32 = { type: 'int32' } as const;

export const shareConsumerPerfTestTable = tool({
  name: 'share-consumer-perf-test',
  parser: 'joptsimple',
  group: 'Tests and benchmarks',
  summary: 'measure share consumer throughput',
  javaClasses: ['org.apache.kafka.tools.ShareConsumerPerformance'],
  word: sameAs('--topic', 'TOPIC'),
  options: [
    value('--topic', 'NAME', 'the topic to read', { required: true }),
    value('--num-records', 'N', 'the number of records to read (default: no limit; required in strict mode)', {
      required: true,
      type: 'int64',
    }),
    value('--messages', 'N', 'deprecated', { type: 'int64', replacedBy: '--num-records' }),
    value('--threads', 'N', 'the number of share consumers', { ...INT32, default: '1' }),
    value('--group', 'GROUP', 'the share group', { default: 'perf-share-consumer' }),
    flag('--from-beginning', "start at the earliest offset; this is stored in the group's configuration", {
      ktsOnly: true,
    }),
    maybe('--timeout', 'MS', 'how long to wait for the next record', { type: 'int64', default: '10000' }),
    value('--fetch-size', 'BYTES', 'ignored for share groups', { ...INT32, default: '1048576' }),
    value('--socket-buffer-size', 'BYTES', 'ignored; the operating system sizes the socket buffer', {
      ...INT32,
      default: '2097152',
    }),
    flag('--show-detailed-stats', "also print each consumer's statistics for each interval"),
    flag('--show-consumer-stats', "print each consumer's statistics at the end"),
    value('--reporting-interval', 'MS', 'the interval for --show-detailed-stats', { type: 'int64', default: '5000' }),
    value('--date-format', 'PATTERN', 'the Java SimpleDateFormat pattern for times', {
      default: 'yyyy-MM-dd HH:mm:ss:SSS',
    }),
    flag('--hide-header', 'omit the header line'),
    flag('--print-metrics', "print the client's metrics at the end"),
    OUTPUT,
    BOOTSTRAP,
    value('--command-property', 'KEY=VALUE', 'a consumer property; may be repeated', { many: true }),
    value('--command-config', 'FILE', 'consumer properties file', { type: 'file' }),
    value('--consumer.config', 'FILE', 'deprecated', { type: 'file', replacedBy: '--command-config' }),
    HELP,
    VERSION,
  ],
  examples: [
    {
      what: 'read a topic with three share consumers',
      line: 'kts share-consumer-perf-test jobs --threads 3 --from-beginning',
    },
  ],
});
