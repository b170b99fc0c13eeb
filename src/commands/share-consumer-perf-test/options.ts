/** `share-consumer-perf-test`: the options of kafka-share-consumer-perf-test.sh. */
import { BOOTSTRAP, flag, HELP, maybe, OUTPUT, tool, VERSION, value } from '../../console/options/table.ts';

const BYTES = { type: 'int32' } as const;

export const shareConsumerPerfTestTable = tool({
  name: 'share-consumer-perf-test',
  hidden: true,
  parser: 'joptsimple',
  summary: 'measure how many records a second a share group can read',
  word: { name: 'TOPIC', help: 'the same as --topic' },
  options: [
    value('--topic', 'NAME', 'what is read', { required: true }),
    value('--num-records', 'N', 'how many (default here: until none comes)', { required: true, type: 'int64' }),
    value('--messages', 'N', 'the old name', { type: 'int64', replacedBy: '--num-records' }),
    value('--threads', 'N', 'how many members read', { ...BYTES, default: '1' }),
    value('--group', 'GROUP', 'the share group that reads', { default: 'perf-share-consumer' }),
    flag('--from-beginning', 'have the group begin with the oldest record, which it keeps as its setting', {
      ktsOnly: true,
    }),
    maybe('--timeout', 'MS', 'the longest wait for the next record', { type: 'int64', default: '10000' }),
    value('--fetch-size', 'BYTES', 'has no meaning in a share group', { ...BYTES, default: '1048576' }),
    value('--socket-buffer-size', 'BYTES', "the socket's buffer, which the system sizes here", {
      ...BYTES,
      default: '2097152',
    }),
    flag('--show-detailed-stats', 'a line for each member in each interval too'),
    flag('--show-consumer-stats', 'a line for each member at the end'),
    value('--reporting-interval', 'MS', 'that interval', { type: 'int64', default: '5000' }),
    value('--date-format', 'PATTERN', 'how times are printed', { default: 'yyyy-MM-dd HH:mm:ss:SSS' }),
    flag('--hide-header', 'leave out the first line'),
    flag('--print-metrics', 'print the counters of the client at the end'),
    OUTPUT,
    BOOTSTRAP,
    value('--command-property', 'KEY=VALUE', 'a property for the consumers; may be repeated', { many: true }),
    value('--command-config', 'FILE', 'properties for the consumers', { type: 'file' }),
    value('--consumer.config', 'FILE', 'the old name', { type: 'file', replacedBy: '--command-config' }),
    HELP,
    VERSION,
  ],
  examples: [
    { what: 'three members share the work', line: 'kts share-consumer-perf-test jobs --threads 3 --from-beginning' },
  ],
});
