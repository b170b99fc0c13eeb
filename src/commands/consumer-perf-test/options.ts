/** `consumer-perf-test`: the options of kafka-consumer-perf-test.sh. */
import {
  BOOTSTRAP,
  COMMAND_CONFIG,
  flag,
  HELP,
  maybe,
  OUTPUT,
  tool,
  VERSION,
  value,
} from '../../console/options/table.ts';

export const consumerPerfTestTable = tool({
  name: 'consumer-perf-test',
  parser: 'joptsimple',
  summary: 'measure how many records a second can be read',
  word: { name: 'TOPIC', help: 'the same as --topic' },
  options: [
    value('--topic', 'NAME', 'what is read'),
    value('--include', 'PATTERN', 'topics by a regular expression instead'),
    value('--num-records', 'N', 'how many (default here: all that are there)', { required: true, type: 'int64' }),
    value('--messages', 'N', 'the old name', { type: 'int64', replacedBy: '--num-records' }),
    value('--group', 'GROUP', 'the group that reads (default: a new one)'),
    flag('--from-latest', 'begin with new records, where the group has no offset'),
    maybe('--timeout', 'MS', 'the longest wait for the next record', { type: 'int64', default: '10000' }),
    value('--fetch-size', 'BYTES', 'the most that is fetched of a partition at once', {
      type: 'int32',
      default: '1048576',
    }),
    value('--socket-buffer-size', 'BYTES', "the socket's buffer, which the system sizes here", {
      type: 'int32',
      default: '2097152',
    }),
    flag('--show-detailed-stats', 'a line in each interval instead of one at the end'),
    value('--reporting-interval', 'MS', 'that interval', { type: 'int64', default: '5000' }),
    value('--date-format', 'PATTERN', 'how times are printed', { default: 'yyyy-MM-dd HH:mm:ss:SSS' }),
    flag('--hide-header', 'leave out the first line'),
    flag('--print-metrics', 'print the counters of the client at the end'),
    OUTPUT,
    BOOTSTRAP,
    value('--command-property', 'KEY=VALUE', 'a property for the consumer; may be repeated', { many: true }),
    COMMAND_CONFIG,
    value('--consumer.config', 'FILE', 'the old name', { type: 'file', replacedBy: '--command-config' }),
    HELP,
    VERSION,
  ],
  examples: [
    { what: 'how quickly a topic can be read', line: 'kts consumer-perf-test orders' },
    {
      what: 'every second a line',
      line: 'kts consumer-perf-test orders --show-detailed-stats --reporting-interval 1000',
    },
  ],
});
