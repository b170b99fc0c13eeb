/** The options of kafka-console-share-consumer.sh. */
import { FORMATTER_OPTIONS, RECORD_FIELDS, RECORD_OUTPUT } from '../../cli/options/records.ts';
import { BOOTSTRAP, flag, HELP, sameAs, tool, VERSION, value } from '../../cli/options/table.ts';

export const consoleShareConsumerTable = tool({
  name: 'console-share-consumer',
  parser: 'joptsimple',
  group: 'Other group types',
  summary: 'print records as a member of a share group',
  javaClasses: ['org.apache.kafka.tools.consumer.ConsoleShareConsumer'],
  word: sameAs('--topic', 'TOPIC'),
  options: [
    value('--topic', 'NAME', 'the topic to read'),
    value('--group', 'ID', 'the share group (default: console-share-consumer)'),
    flag(
      '--from-beginning',
      'start a new group at the oldest record; this permanently sets its share.auto.offset.reset',
      {
        ktsOnly: true,
      },
    ),
    value('--max-messages', 'N', 'exit after N records', { type: 'int32' }),
    value('--timeout-ms', 'MS', 'exit if no record arrives for this long', { type: 'int32' }),
    flag('--release', 'release the records, so that they are delivered again'),
    flag('--reject', 'reject the records, so that they are never delivered again'),
    flag('--reject-message-on-error', 'reject records that cannot be formatted instead of exiting'),
    value(
      '--formatter-property',
      'KEY=VALUE',
      'a formatter property, such as print.key, print.delivery or print.timestamp',
      {
        many: true,
      },
    ),
    ...FORMATTER_OPTIONS,
    RECORD_FIELDS,
    RECORD_OUTPUT,
    flag('--enable-systest-events', 'print shutdown_complete on exit, for system tests'),
    BOOTSTRAP,
    value('--command-property', 'KEY=VALUE', 'a client property; may be repeated', { many: true }),
    value('--command-config', 'FILE', 'a file of client properties', { type: 'file' }),
    value('--consumer-property', 'KEY=VALUE', 'deprecated alias', { replacedBy: '--command-property', many: true }),
    value('--consumer-config', 'FILE', 'deprecated alias', { type: 'file', replacedBy: '--command-config' }),
    HELP,
    VERSION,
  ],
  examples: [
    { what: 'join a share group', line: 'kts console-share-consumer jobs --group workers' },
    {
      what: 'print ten records and release them',
      line: 'kts console-share-consumer jobs --group workers --max-messages 10 --release',
    },
  ],
});
