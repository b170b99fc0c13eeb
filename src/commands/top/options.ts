/** `top`: what a cluster does at the moment. */
import { BOOTSTRAP, COMMAND_CONFIG, HELP, OUTPUT, tool, VERSION, value } from '../../console/options/table.ts';

export const topTable = tool({
  name: 'top',
  parser: 'joptsimple',
  summary: 'watch topics by their rate, groups by their lag, and brokers',
  options: [
    value('--interval', 'SECONDS', 'how long between two looks (default: 2; for a table 1)', {
      short: '-d',
      ktsOnly: true,
    }),
    { ...OUTPUT, help: 'table, json, yaml or csv: one look, as without a terminal' },
    BOOTSTRAP,
    COMMAND_CONFIG,
    HELP,
    VERSION,
  ],
  examples: [
    { what: 'live; q ends it, the last line has the other keys', line: 'kts top' },
    { what: 'the busiest topics for a program', line: 'kts top --output json | jq .topics' },
  ],
});
