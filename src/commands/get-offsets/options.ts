/** `get-offsets`: the options of kafka-get-offsets.sh. */
import { BOOTSTRAP, COMMAND_CONFIG, flag, HELP, OUTPUT, tool, VERSION, value } from '../../console/options/table.ts';

export const getOffsetsTable = tool({
  name: 'get-offsets',
  parser: 'joptsimple',
  summary: 'print how far the partitions of topics reach, or where a time begins in them',
  word: { name: 'TOPIC', help: 'the same as --topic' },
  options: [
    value('--topic', 'PATTERN', 'the topics: a name, or a regular expression for whole names (default: all)'),
    value('--partitions', 'N,…', 'only these partitions of them'),
    value(
      '--topic-partitions',
      'TOPIC:N,…',
      'topics with their partitions instead: a, a:1, a:0-3 (without 3), a:5-, a:-3',
    ),
    value(
      '--time',
      'TIME',
      'latest, earliest, max-timestamp, earliest-local, latest-tiered, earliest-pending-upload, or milliseconds since 1970',
      { default: 'latest' },
    ),
    flag('--exclude-internal-topics', 'leave out topics of Kafka itself'),
    OUTPUT,
    BOOTSTRAP,
    COMMAND_CONFIG,
    HELP,
    VERSION,
  ],
  examples: [
    { what: 'how many records were ever written', line: 'kts get-offsets orders' },
    { what: 'where they begin', line: 'kts get-offsets --topic orders --time earliest' },
  ],
});
