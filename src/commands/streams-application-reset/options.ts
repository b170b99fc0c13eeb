/** `streams-application-reset`: the options of kafka-streams-application-reset.sh. */
import { BOOTSTRAP, COMMAND_CONFIG, flag, HELP, tool, VERSION, value } from '../../console/options/table.ts';

export const streamsApplicationResetTable = tool({
  name: 'streams-application-reset',
  parser: 'joptsimple',
  summary: 'let an application of Kafka Streams process its input again from the start',
  worksBare: true,
  word: { name: 'APPLICATION', help: 'the same as --application-id' },
  options: [
    value('--application-id', 'ID', 'the application.id, which is also its group', { required: true }),
    value('--input-topics', 'TOPIC,…', 'topics that it shall read again', { many: true }),
    value('--intermediate-topics', 'TOPIC,…', 'topics that it writes and reads, whose records it shall skip', {
      deprecated: true,
      many: true,
    }),
    value('--internal-topics', 'TOPIC,…', 'delete only these of its internal topics (default: all)', { many: true }),
    flag('--to-earliest', 'begin with the oldest record (the default)'),
    flag('--to-latest', 'begin with the next record'),
    value('--to-offset', 'OFFSET', 'begin at this offset', { type: 'int64' }),
    value('--shift-by', 'N', 'begin so many records later, or earlier when negative', { type: 'int64' }),
    value('--to-datetime', 'TIME', 'begin at a time: 2026-01-31T12:00:00.000'),
    value('--by-duration', 'PERIOD', 'begin so long ago: 2h, 3d or PT1H30M'),
    value('--from-file', 'CSV', 'begin as the file says: TOPIC,PARTITION,OFFSET', { type: 'file' }),
    flag('--force', 'remove members that are still in the group'),
    flag('--dry-run', 'only tell what would be done'),
    { ...BOOTSTRAP, required: false, default: 'localhost:9092' },
    COMMAND_CONFIG,
    value('--config-file', 'FILE', 'old name', { type: 'file', replacedBy: '--command-config' }),
    HELP,
    VERSION,
  ],
  examples: [
    { what: 'what would it do?', line: 'kts streams-application-reset billing --input-topics orders --dry-run' },
  ],
});
