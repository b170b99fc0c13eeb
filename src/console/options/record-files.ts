/** `export` and `import`: records as files of lines. */
import { FROM, PARTITION, TO } from './records.ts';
import { BOOTSTRAP, COMMAND_CONFIG, HELP, tool, VERSION, value } from './table.ts';

export const exportTable = tool({
  name: 'export',
  parser: 'joptsimple',
  summary: 'write the records of topics as lines of JSON, for kts import',
  word: { name: 'TOPIC…', help: "names, or patterns in quotes: 'orders-*'" },
  options: [
    value('--file', 'FILE', 'write there; compressed when the name ends with .gz or .zst', {
      type: 'file',
      ktsOnly: true,
    }),
    FROM,
    TO,
    PARTITION,
    BOOTSTRAP,
    COMMAND_CONFIG,
    HELP,
    VERSION,
  ],
  examples: [
    { what: 'a topic as a file', line: 'kts export orders --file orders.json.gz' },
    { what: 'many topics in one file', line: "kts export 'orders-*' payments > all.json" },
    { what: 'only what some of them say', line: 'kts export orders --from 1h | jq -r .value' },
  ],
});

export const importTable = tool({
  name: 'import',
  parser: 'joptsimple',
  summary: 'send the records of kts export, or other lines of JSON, to their topics',
  word: { name: 'FILE…', help: 'files, compressed or not; without any the standard input' },
  options: [
    value('--topic', 'NAME', 'the topic of all records, in place of those that they name', { ktsOnly: true }),
    value('--partitions', 'N', 'how many partitions a topic gets that is not there yet', {
      type: 'int32',
      ktsOnly: true,
    }),
    BOOTSTRAP,
    COMMAND_CONFIG,
    HELP,
    VERSION,
  ],
  examples: [
    { what: 'back to the topics where they were', line: 'kts import orders.json.gz' },
    { what: 'to another one', line: 'kts import --topic orders-copy orders.json.gz' },
    { what: 'written by hand', line: `echo '{"key": "a", "value": {"id": 1}}' | kts import --topic orders` },
  ],
});
