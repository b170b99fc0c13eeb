/** `tail` and `grep`, which read the records of many topics, and the options that they share with others. */
import { BOOTSTRAP, COMMAND_CONFIG, flag, HELP, tool, VERSION, value } from './table.ts';

const TIMES = '10m or "10 minutes ago", 2026-01-31T12:00, yesterday, an offset, -10 (the last ten), earliest';

export const FROM = value('--from', 'WHERE', `start there: ${TIMES}`, { ktsOnly: true });
export const TO = value('--to', 'WHERE', 'end there: the same, or latest', { ktsOnly: true });
export const PARTITION = value('--partition', 'N', 'only this partition of each topic', {
  type: 'int32',
  ktsOnly: true,
});
const FOLLOW = flag('--follow', 'go on with the records that come, until Ctrl-C', { short: '-f', ktsOnly: true });
const VALUES = flag('--values', 'print the values alone, as they are', { ktsOnly: true });
const OUTPUT = value('--output', 'FORMAT', 'text, json (a line for each record), yaml, csv or table', {
  ktsOnly: true,
  default: 'text',
});
const TOPICS = "names, or patterns in quotes: 'orders-*'";

export const tailTable = tool({
  name: 'tail',
  parser: 'joptsimple',
  summary: 'print the newest records of topics',
  word: { name: 'TOPIC…', help: TOPICS },
  options: [
    value('--lines', 'N', 'the last so many records of each topic', {
      short: '-n',
      type: 'int32',
      default: '10',
      ktsOnly: true,
    }),
    FOLLOW,
    { ...FROM, help: `everything since then, in place of -n: ${TIMES}` },
    TO,
    PARTITION,
    VALUES,
    OUTPUT,
    BOOTSTRAP,
    COMMAND_CONFIG,
    HELP,
    VERSION,
  ],
  examples: [
    { what: 'the last ten records', line: 'kts tail orders' },
    { what: 'all that happens in these topics', line: "kts tail -f 'orders-*' payments" },
    { what: 'the last hour, for another program', line: 'kts tail orders --from 1h --output json | jq .key' },
  ],
});

export const grepTable = tool({
  name: 'grep',
  exitCodes: '0 found, 1 nothing found, 2 failed',
  parser: 'joptsimple',
  summary: 'search the records of topics',
  word: { name: 'PATTERN TOPIC…', help: `a regular expression, and ${TOPICS}` },
  options: [
    flag('--ignore-case', 'capitals and small letters are the same', { short: '-i', ktsOnly: true }),
    flag('--invert-match', 'print the records that do not match', { short: '-v', ktsOnly: true }),
    value('--in', 'PART,…', 'search only there: key, value, headers', { ktsOnly: true }),
    FROM,
    TO,
    FOLLOW,
    PARTITION,
    flag('--count', 'print only how many match in each topic', { short: '-c', ktsOnly: true }),
    value('--max-count', 'N', 'stop after so many', { short: '-m', type: 'int32', ktsOnly: true }),
    flag('--quiet', 'print nothing, and stop at the first; the exit code tells', { short: '-q', ktsOnly: true }),
    value('--before-context', 'N', 'print so many records of the partition before each match', {
      short: '-B',
      type: 'int32',
      ktsOnly: true,
    }),
    value('--after-context', 'N', 'print so many behind each match', { short: '-A', type: 'int32', ktsOnly: true }),
    value('--context', 'N', 'print so many on both sides', { short: '-C', type: 'int32', ktsOnly: true }),
    VALUES,
    OUTPUT,
    BOOTSTRAP,
    COMMAND_CONFIG,
    HELP,
    VERSION,
  ],
  examples: [
    { what: 'everywhere in a topic, from its beginning to its end', line: 'kts grep timeout orders' },
    { what: 'the errors of ten minutes, in many topics', line: "kts grep -i error 'orders-*' --from 10m" },
    { what: 'whether a key is there, for a script', line: "kts grep -q --in key '^42$' orders && echo yes" },
  ],
});
