/** The options of `kts zookeeper-server-start`. */
import { flag, tool, VERSION, value } from '../../cli/options/table.ts';

export const zookeeperServerStartTable = tool({
  name: 'zookeeper-server-start',
  parser: 'joptsimple',
  summary: 'run a controller from a zoo.cfg or zookeeper.properties',
  word: { name: 'zookeeper.properties', help: 'dataDir, clientPort and the server.N lines of the ensemble' },
  options: [
    value('--override', 'KEY=VALUE', 'override a property of the file; may be repeated', { many: true }),
    flag('-daemon', 'run in the background', { ktsOnly: 'wrapper' }),
    flag('--help', 'show this help', { ktsOnly: 'wrapper' }),
    VERSION,
  ],
  examples: [
    {
      what: 'start a controller in place of ZooKeeper',
      line: 'kts zookeeper-server-start config/zookeeper.properties',
    },
    { what: 'start it in the background', line: 'kts zookeeper-server-start -daemon config/zookeeper.properties' },
  ],
});
