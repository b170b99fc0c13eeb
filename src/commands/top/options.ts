/** The options of `kts top`. */
import { BOOTSTRAP, COMMAND_CONFIG, HELP, OUTPUT, tool, VERSION, value, WATCH } from '../../cli/options/table.ts';

export const topTable = tool({
  name: 'top',
  parser: 'joptsimple',
  group: 'Monitoring',
  summary: 'show a live view of throughput, lag and brokers',
  options: [
    value('--interval', 'SECONDS', 'the time between samples (default: 2 for the live view, otherwise 1)', {
      short: '-d',
      ktsOnly: true,
    }),
    { ...OUTPUT, help: 'print a single sample as table, json, yaml or csv' },
    { ...WATCH, help: 'print a sample at this interval, also to a pipe (default: 2)' },
    BOOTSTRAP,
    COMMAND_CONFIG,
    HELP,
    VERSION,
  ],
  examples: [
    { what: 'open the live view; q quits, and the last line lists the other keys', line: 'kts top' },
    { what: 'print topic throughput as JSON', line: 'kts top --output json | jq .topics' },
  ],
});
