/** The options of `kts zookeeper-server-start`. */
import { flag, tool, VERSION, value } from '../../cli/options/table.ts';

export const zookeeperServerStartTable = tool({
  name: 'zookeeper-server-start',
  parser: 'joptsimple',
  group: 'Replacements for other programs',
  summary: "run a controller with ZooKeeper's configuration",
  javaClasses: ['org.apache.zookeeper.server.quorum.QuorumPeerMain', 'org.apache.zookeeper.server.ZooKeeperServerMain'],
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
