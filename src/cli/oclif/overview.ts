/** The content of `kts --help`: every command once, with a description that fits one line of an 80-column terminal. */

/** The descriptions by heading and command, in page order. */
export const OVERVIEW: Readonly<Record<string, Readonly<Record<string, string>>>> = {
  'Core commands': {
    'server-start': 'run a broker, a controller or both',
    storage: "format and inspect a node's log directories",
    topics: 'create, list, describe, alter and delete topics',
    'console-producer': 'send standard input to a topic',
    'console-consumer': 'print the records of a topic',
    'consumer-groups': 'list, describe, reset and delete consumer groups',
  },
  Records: {
    tail: 'print or follow the newest records of topics',
    grep: 'search the records of topics',
    sql: 'query the records of topics with SQL',
    generate: 'write sample records to a topic',
    'get-offsets': 'print offsets: the first, the last or at a time',
    'delete-records': 'delete records, and keep their topic',
  },
  Monitoring: {
    ui: 'run the web dashboard',
    top: 'show a live view of throughput, lag and brokers',
    lag: 'show group lag in records and in time',
    ready: 'wait until a broker responds',
    'log-dirs': 'show the disk usage of brokers and partitions',
    'client-metrics': 'subscribe to client metrics, and show them',
  },
  Clusters: {
    cluster: 'list brokers; start, stop or diagnose a cluster',
    'server-stop': 'stop your nodes on this machine',
    configs: 'show and change configs, quotas and SCRAM users',
    apply: 'make topics, configs and ACLs match a YAML file',
    balance: 'even out replicas and leaders, or drain a broker',
    'reassign-partitions': 'move partitions between brokers and directories',
    'leader-election': 'run a preferred or unclean leader election',
    'metadata-quorum': 'describe the quorum; add or remove controllers',
    features: "show and change the cluster's feature levels",
  },
  Security: {
    acls: 'list, add and remove access control rules',
    certificates: 'create and inspect TLS certificates',
    'delegation-tokens': 'create, renew, expire and list delegation tokens',
    'ui-access': "manage the dashboard's accounts, roles and tokens",
  },
  'Copies and backups': {
    copy: 'copy a topic within a cluster or to another one',
    'dead-letters': 'group failed records by error, and replay them',
    export: 'write the records of topics as JSON lines',
    import: 'load JSON lines into topics',
    mirror: 'replicate topics and offsets to another cluster',
    backup: 'back up a cluster to a directory or S3',
    restore: 'restore topics and group offsets from a backup',
    tiered: 'restore topics from the bucket of tiered storage',
  },
  'Schemas and connectors': {
    schemas: 'manage the schemas in a schema registry',
    'schema-registry': 'run a schema registry',
    connectors: 'manage the connectors of a Kafka Connect cluster',
    connect: 'run a Kafka Connect worker',
    'tail-source': 'follow log files into a topic',
  },
  'Other group types': {
    groups: 'list groups of every type',
    'share-groups': 'list, describe, reset and delete share groups',
    'console-share-consumer': 'print records as a member of a share group',
    'streams-groups': 'list, describe, reset and delete streams groups',
    'streams-application-reset': 'make a Streams application reprocess its input',
  },
  Troubleshooting: {
    transactions: 'inspect transactions, and abort hanging ones',
    'broker-api-versions': 'list the API versions that each broker supports',
    replicas: "show a partition's replicas side by side",
    'replica-verification': 'verify that replicas hold the same data',
    'dump-log': 'print log segments, indexes and snapshots',
    'metadata-shell': 'browse cluster metadata like a file system',
  },
  'Tests and benchmarks': {
    lab: 'learn Kafka by watching the inside of a cluster',
    chaos: 'test a program against a failing cluster',
    'producer-perf-test': 'measure producer throughput and latency',
    'consumer-perf-test': 'measure consumer throughput',
    'share-consumer-perf-test': 'measure share consumer throughput',
    'e2e-latency': 'measure the latency from producer to consumer',
    'verifiable-producer': 'produce numbers, and print each result as JSON',
    'verifiable-consumer': 'print the events of a group member as JSON',
    'verifiable-share-consumer': 'print the events of a share group member as JSON',
  },
  'Replacements for other programs': {
    'connect-distributed': "run a Connect worker from Kafka's properties file",
    'connect-standalone': 'run connectors from files in a single worker',
    'mirror-maker': 'run a MirrorMaker 2 properties file',
    'flume-ng': 'run an Apache Flume agent file',
    efak: "run the dashboard with EFAK's configuration",
    'zookeeper-server-start': "run a controller with ZooKeeper's configuration",
    'zookeeper-server-stop': 'stop your controllers that replace ZooKeeper',
    'zk-server': 'start, stop or check a controller like zkServer.sh',
    'zk-cli': 'browse cluster metadata like zkCli.sh',
    jps: "list your running nodes and tools like Java's jps",
  },
  Setup: {
    profile: 'save connection settings, and switch clusters',
    completion: 'print a completion script for bash, zsh or fish',
    shims: "install kafka-topics.sh and Kafka's other scripts",
  },
};

export const EXAMPLES = [
  'kts server-start',
  'kts topics --create orders',
  'echo hello | kts produce orders',
  'kts consume orders --from-beginning',
];

export const CLOSING = `kts COMMAND --help shows a command's options and examples.
Commands connect to localhost:9092, unless you use -b HOST:PORT or a profile.
Add --dry-run to preview a change, or --debug to see settings and requests.
Exit: 0 ok, 1 failed, 2 usage, 3 not found, 4 rejected, 5 unreachable, 6 partial`;
