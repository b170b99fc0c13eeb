/** `lag`: how far groups are behind. */
import {
  BOOTSTRAP,
  COMMAND_CONFIG,
  flag,
  HELP,
  OUTPUT,
  tool,
  VERSION,
  value,
  WATCH,
} from '../../console/options/table.ts';

export const lagTable = tool({
  name: 'lag',
  parser: 'joptsimple',
  summary: 'how far groups are behind, in records and in time',
  word: { name: 'GROUP', help: "names, or patterns in quotes: 'billing-*'; without any all groups" },
  exitCodes: '0 fine, 1 a group is further behind than --max, 2 usage, 3 not found, 4 refused, 5 unreachable',
  options: [
    flag('--partitions', 'show each partition; so it is for a single group', { ktsOnly: true }),
    value(
      '--max',
      'LAG',
      'end with 1 when a group is further behind: 1000 (records), or 30s; with --watch wait until none is',
      {
        ktsOnly: true,
      },
    ),
    WATCH,
    { ...OUTPUT, help: 'table, json, yaml or csv' },
    BOOTSTRAP,
    COMMAND_CONFIG,
    HELP,
    VERSION,
  ],
  examples: [
    { what: 'all groups, live, with how quickly they catch up', line: 'kts lag --watch' },
    { what: 'each partition of a group', line: 'kts lag billing' },
    { what: 'a check for a script', line: 'kts lag billing --max 1000 || echo behind' },
    { what: 'wait until a group has read everything', line: 'kts lag billing --max 0 --watch' },
  ],
});
