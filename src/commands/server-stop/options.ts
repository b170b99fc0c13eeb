/** The options of `kts server-stop`. */
import { DRY_RUN, HELP, SUMMARY_OUTPUT, tool, VERSION, value } from '../../console/options/table.ts';

export const serverStopTable = tool({
  name: 'server-stop',
  parser: 'joptsimple',
  summary: "stop the current user's nodes",
  worksBare: true,
  options: [
    value('--process-role', 'ROLE', 'stop only nodes with this role: broker or controller'),
    value('--node-id', 'ID', 'stop only the node with this id', { type: 'int32' }),
    DRY_RUN,
    SUMMARY_OUTPUT,
    HELP,
    VERSION,
  ],
  examples: [{ what: 'shut down every node cleanly', line: 'kts server-stop' }],
});
