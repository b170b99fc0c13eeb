/** The options of `kts efak`. */
import { HELP, tool, VERSION } from '../../cli/options/table.ts';

export const efakTable = tool({
  name: 'efak',
  parser: 'joptsimple',
  group: 'Replacements for other programs',
  summary: "run the dashboard with EFAK's configuration",
  hasStrictMode: true,
  worksBare: true,
  word: {
    name: 'start|stop|restart|status',
    help: 'the action; the configuration is $KE_HOME/conf/system-config.properties',
    isCheckedByCommand: true,
  },
  options: [HELP, VERSION],
  examples: [
    { what: 'start the dashboard', line: 'kts efak start' },
    { what: 'show whether it runs', line: 'kts efak status' },
  ],
});
