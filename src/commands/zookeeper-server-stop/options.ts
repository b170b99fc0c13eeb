/** The options of `kts zookeeper-server-stop`. */
import { HELP, tool, VERSION } from '../../cli/options/table.ts';

export const zookeeperServerStopTable = tool({
  name: 'zookeeper-server-stop',
  parser: 'joptsimple',
  group: 'Replacements for other programs',
  summary: 'stop your controllers that replace ZooKeeper',
  hasStrictMode: true,
  worksBare: true,
  options: [HELP, VERSION],
  examples: [{ what: 'stop all of them', line: 'kts zookeeper-server-stop' }],
});
