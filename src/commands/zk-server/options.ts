/** The options of `kts zk-server`. */
import { HELP, tool, VERSION } from '../../cli/options/table.ts';

export const zkServerTable = tool({
  name: 'zk-server',
  parser: 'joptsimple',
  group: 'Replacements for other programs',
  summary: 'start, stop or check a controller like zkServer.sh',
  hasStrictMode: true,
  worksBare: true,
  word: {
    name: 'start|start-foreground|stop|restart|status [zoo.cfg]',
    help: 'the action, and the configuration file of the member',
  },
  options: [HELP, VERSION],
  examples: [
    { what: 'start a member', line: 'kts zk-server start conf/zoo.cfg' },
    { what: 'show whether it is the leader or a follower', line: 'kts zk-server status conf/zoo.cfg' },
  ],
});
