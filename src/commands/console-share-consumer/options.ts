/** `console-share-consumer`: the options of kafka-console-share-consumer.sh. */
import { BOOTSTRAP, flag, HELP, tool, VERSION, value } from '../../console/options/table.ts';

export const consoleShareConsumerTable = tool({
  name: 'console-share-consumer',
  parser: 'joptsimple',
  summary: 'print the records of a topic as a member of a share group',
  word: { name: 'TOPIC', help: 'the same as --topic' },
  options: [
    value('--topic', 'NAME', 'the topic to read'),
    value('--group', 'ID', 'the share group (default: console-share-consumer)'),
    flag('--from-beginning', 'have the group begin with the oldest record, which it keeps as its setting', {
      ktsOnly: true,
    }),
    value('--max-messages', 'N', 'stop after so many records', { type: 'int32' }),
    value('--timeout-ms', 'MS', 'stop when none came for so long', { type: 'int32' }),
    flag('--release', 'give the records back, so that members get them again'),
    flag('--reject', 'have no member get the records again'),
    flag('--reject-message-on-error', 'reject a record that cannot be printed, and go on'),
    value('--formatter-property', 'KEY=VALUE', 'what is printed: print.key, print.delivery, print.timestamp …', {
      many: true,
    }),
    value('--formatter-config', 'FILE', 'the same from a file', { type: 'file' }),
    value('--formatter', 'CLASS', 'the formatter', {
      default: 'org.apache.kafka.tools.consumer.DefaultMessageFormatter',
    }),
    value('--property', 'KEY=VALUE', 'old name', { replacedBy: '--formatter-property', many: true }),
    value('--key-deserializer', 'CLASS', 'how keys become text'),
    value('--value-deserializer', 'CLASS', 'how values become text'),
    value('--output', 'FORMAT', 'json (a line per record), yaml, csv, table or text', {
      ktsOnly: true,
      default: 'text',
    }),
    flag('--enable-systest-events', 'print shutdown_complete at the end'),
    BOOTSTRAP,
    value('--command-property', 'KEY=VALUE', 'a property for the client; may be repeated', { many: true }),
    value('--command-config', 'FILE', 'properties for the client', { type: 'file' }),
    value('--consumer-property', 'KEY=VALUE', 'old name', { replacedBy: '--command-property', many: true }),
    value('--consumer-config', 'FILE', 'old name', { type: 'file', replacedBy: '--command-config' }),
    HELP,
    VERSION,
  ],
  examples: [
    { what: 'take part in the work of a group', line: 'kts console-share-consumer jobs --group workers' },
    {
      what: 'look at ten records, and give them back',
      line: 'kts console-share-consumer jobs --group workers --max-messages 10 --release',
    },
  ],
});
