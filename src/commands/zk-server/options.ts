/** The options of `kts zk-server`. */
import { HELP, tool, VERSION } from '../../cli/options/table.ts';

export const zkServerTable = tool({
  name: 'zk-server',
  parser: 'joptsimple',
  summary: 'zkServer.sh: start, stop, restart or check one member of an ensemble',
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
