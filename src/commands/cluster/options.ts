/** `cluster`: the subcommands of kafka-cluster.sh (argparse4j), and our own that run clusters on this machine and others. */
import {
  BROKERS,
  CONTROLLERS,
  flag,
  type OptionRow,
  OUTPUT,
  type Subcommand,
  tool,
  value,
  WATCH,
} from '../../console/options/table.ts';

const HELP = flag('--help', 'print this page', { short: '-h' });
const CONNECTION: readonly OptionRow[] = [
  HELP,
  { ...BROKERS, names: ['--bootstrap-server', '-b'] },
  { ...CONTROLLERS, names: ['--bootstrap-controller', '-C'] },
  value('--config', 'FILE', 'old name', { type: 'file', replacedBy: '--command-config' }),
  value('--command-config', 'FILE', 'properties for the client', { short: '-c', type: 'file' }),
];
const ONE_BOOTSTRAP: Subcommand['exclusive'] = [
  { options: ['--bootstrap-server', '--bootstrap-controller'], oneRequired: true },
];

const own = { ktsOnly: true } as const;
const DIRECTORY = value('--dir', 'DIRECTORY', 'where its nodes live (default: kts/cluster among your data)', own);
const FILE = value(
  '--file',
  'FILE',
  'describes a cluster on several hosts (default: kts/cluster.conf among your settings)',
  {
    ktsOnly: true,
    type: 'file',
  },
);
const PARALLEL = value('--parallel', 'N', 'how many nodes of several hosts to work on at once', {
  ktsOnly: true,
  type: 'int32',
  default: '8',
});
const NODE_ID = value('--node-id', 'ID', 'only this node; may be repeated', {
  ktsOnly: true,
  type: 'int32',
  many: true,
});
const TIMEOUT = value('--timeout', 'TIME', 'how long to wait at most', { ktsOnly: true, default: '60s' });

const INIT: Subcommand = {
  name: 'init',
  summary: 'make a cluster on several hosts through ssh, or go on with what is missing of it',
  ktsOnly: true,
  word: { name: 'HOST…', help: 'a host for each node, as ssh knows it: h1, kafka@h2; without them, those of the file' },
  options: [
    HELP,
    FILE,
    value(
      '--roles',
      'LIST',
      'the role of each node: both, broker or controller (default: the first three have both)',
      own,
    ),
    value('--port', 'PORT', 'of the brokers; the next one is for controllers', {
      ktsOnly: true,
      type: 'int32',
      default: '9092',
    }),
    value('--dir', 'DIRECTORY', 'where the nodes live on their hosts', { ktsOnly: true, default: '~/kts-cluster' }),
    value('--user', 'USER', 'who logs in', own),
    value('--ssh', 'OPTIONS', 'more options for ssh, as in --ssh="-p 2222"', own),
    value('--run', 'PATH', 'kts on the hosts, or the directory of an Apache Kafka (default: what is found)', own),
    value('--override', 'KEY=VALUE', 'a property of every node; may be repeated', { ktsOnly: true, many: true }),
    PARALLEL,
    flag('--dry-run', 'only print the file that would describe it', own),
  ],
  exclusive: [],
};

const RESTART: Subcommand = {
  name: 'restart',
  summary: 'stop all nodes, and start them again',
  ktsOnly: true,
  options: [HELP, FILE, DIRECTORY, NODE_ID, TIMEOUT, PARALLEL],
  exclusive: [],
};

const ROLLING_RESTART: Subcommand = {
  name: 'rolling-restart',
  summary: 'restart one node after the other, each when all replicas are in sync again',
  ktsOnly: true,
  options: [
    HELP,
    FILE,
    DIRECTORY,
    NODE_ID,
    value('--timeout', 'TIME', 'how long a node may take to be back', { ktsOnly: true, default: '10m' }),
    PARALLEL,
  ],
  exclusive: [],
};

const LOGS: Subcommand = {
  name: 'logs',
  summary: 'print the ends of the logs, with the host in front of each line',
  ktsOnly: true,
  options: [
    HELP,
    FILE,
    DIRECTORY,
    NODE_ID,
    value('--lines', 'N', 'how many lines of each', { short: '-n', ktsOnly: true, type: 'int32', default: '20' }),
    flag('--follow', 'and what comes, until Ctrl-C', { short: '-f', ktsOnly: true }),
    PARALLEL,
  ],
  exclusive: [],
};

const EXEC: Subcommand = {
  name: 'exec',
  summary: 'run a command on every host',
  ktsOnly: true,
  word: {
    name: 'COMMAND…',
    help: 'the command and its words, or a line for the shell in quotation marks',
    isCommand: true,
  },
  options: [HELP, FILE, DIRECTORY, NODE_ID, PARALLEL],
  exclusive: [],
};

const DOCTOR: Subcommand = {
  name: 'doctor',
  summary: 'look for wrong addresses and ids, clocks apart, full disks, closed ports; say what to do',
  ktsOnly: true,
  options: [HELP, FILE, DIRECTORY, NODE_ID, PARALLEL, OUTPUT],
  exclusive: [],
};

const START: Subcommand = {
  name: 'start',
  summary: 'make a cluster of several nodes on this machine, or start what is stopped of it',
  ktsOnly: true,
  options: [
    HELP,
    DIRECTORY,
    value('--nodes', 'N', 'how many nodes with a broker', { ktsOnly: true, type: 'int32', default: '3' }),
    value('--controllers', 'N', 'so many nodes that are only controllers; the others are then only brokers', {
      ktsOnly: true,
      type: 'int32',
    }),
    value('--roles', 'LIST', 'the role of each node instead: both, broker or controller, as in both,both,broker', own),
    value('--port', 'PORT', 'that of the first broker; the next ones follow it (default: free ports)', {
      ktsOnly: true,
      type: 'int32',
    }),
    value('--override', 'KEY=VALUE', 'a property of every node of a new cluster; may be repeated', {
      ktsOnly: true,
      many: true,
    }),
    FILE,
    NODE_ID,
    TIMEOUT,
    PARALLEL,
    OUTPUT,
  ],
  exclusive: [
    { options: ['--nodes', '--roles'], oneRequired: false },
    { options: ['--controllers', '--roles'], oneRequired: false },
  ],
};

const STOP: Subcommand = {
  name: 'stop',
  summary: 'stop it: brokers before controllers',
  ktsOnly: true,
  options: [
    HELP,
    DIRECTORY,
    FILE,
    NODE_ID,
    flag('--kill', 'without a word (SIGKILL), as a crash would', own),
    flag('--remove', 'and delete its nodes with all that they hold', own),
    TIMEOUT,
    PARALLEL,
    OUTPUT,
  ],
  exclusive: [],
};

const STATUS: Subcommand = {
  name: 'status',
  summary: 'tell of each node whether it runs, what it does, and where it listens',
  ktsOnly: true,
  options: [HELP, DIRECTORY, FILE, PARALLEL, OUTPUT, WATCH],
  exclusive: [],
};

export const clusterTable = tool({
  name: 'cluster',
  parser: 'argparse4j',
  summary: 'look at a cluster, take nodes out of it, run one of several nodes on this machine',
  strictHelpExit: 1,
  options: [HELP],
  subcommands: [
    {
      name: 'cluster-id',
      summary: 'print the id of the cluster',
      options: [...CONNECTION, OUTPUT],
      exclusive: ONE_BOOTSTRAP,
    },
    {
      name: 'unregister',
      summary: 'forget a broker that will not come back',
      options: [
        ...CONNECTION,
        value('--id', 'ID', 'the broker', { short: '-i', type: 'int32', required: true }),
        flag('--dry-run', 'only tell what would be done', own),
      ],
      exclusive: ONE_BOOTSTRAP,
    },
    {
      name: 'unregister-controller',
      summary: 'forget a controller that will not come back',
      options: [
        ...CONNECTION,
        value('--id', 'ID', 'the controller', { short: '-i', type: 'int32', required: true }),
        flag('--dry-run', 'only tell what would be done', own),
      ],
      exclusive: ONE_BOOTSTRAP,
    },
    {
      name: 'list-endpoints',
      summary: 'print where brokers or controllers listen',
      options: [...CONNECTION, flag('--include-fenced-brokers', 'also brokers that are away'), OUTPUT],
      exclusive: ONE_BOOTSTRAP,
    },
    {
      name: 'api-versions',
      summary: 'print what brokers or controllers can be asked, and in which versions',
      options: [...CONNECTION, OUTPUT],
      exclusive: ONE_BOOTSTRAP,
    },
    START,
    STOP,
    STATUS,
    INIT,
    RESTART,
    ROLLING_RESTART,
    LOGS,
    EXEC,
    DOCTOR,
  ],
  examples: [
    { what: 'three nodes to try things with', line: 'kts cluster start' },
    { what: 'three brokers beside a controller', line: 'kts cluster start --nodes 3 --controllers 1 --port 9092' },
    { what: 'how they are', line: 'kts cluster status' },
    { what: 'a crash of one of them, and its return', line: 'kts cluster stop --node-id 2 --kill; kts cluster start' },
    { what: 'and all of it gone', line: 'kts cluster stop --remove' },
    { what: 'a cluster on three hosts', line: 'kts cluster init h1 h2 h3; kts cluster start' },
    { what: 'new versions or settings, without a pause', line: 'kts cluster rolling-restart' },
    { what: 'on every host', line: "kts cluster exec 'df -h | grep data'" },
  ],
});
