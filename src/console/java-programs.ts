/** Kafka's Java frameworks that kts does not provide, each with an alternative to suggest. */

interface JavaProgram {
  /** The script names without `.sh`. */
  readonly scripts: readonly string[];
  readonly classes: readonly string[];
  readonly why: string;
  readonly instead: string;
}

const PROGRAMS: readonly JavaProgram[] = [
  {
    scripts: ['connect-distributed', 'connect-standalone', 'connect-plugin-path', 'connect'],
    classes: [
      'org.apache.kafka.connect.cli.ConnectDistributed',
      'org.apache.kafka.connect.cli.ConnectStandalone',
      'org.apache.kafka.tools.ConnectPluginPath',
    ],
    why: 'Kafka Connect runs plugins written in Java, and is no part of kts',
    instead: "Apache Kafka's Connect works with these brokers; kts import and kts export move files without it",
  },
  {
    scripts: ['connect-mirror-maker', 'kafka-mirror-maker', 'mirror-maker'],
    classes: ['org.apache.kafka.connect.mirror.MirrorMaker', 'kafka.tools.MirrorMaker'],
    why: 'MirrorMaker is a part of Kafka Connect, and none of kts',
    instead: 'kts copy copies topics, also from one cluster to another',
  },
  {
    scripts: ['trogdor'],
    classes: [
      'org.apache.kafka.trogdor.agent.Agent',
      'org.apache.kafka.trogdor.agent.AgentClient',
      'org.apache.kafka.trogdor.coordinator.Coordinator',
      'org.apache.kafka.trogdor.coordinator.CoordinatorClient',
    ],
    why: 'Trogdor tests Apache Kafka itself, and is no part of kts',
    instead: 'kts producer-perf-test, kts consumer-perf-test and kts e2e-latency measure brokers',
  },
  {
    scripts: ['kafka-jmx', 'jmx'],
    classes: ['org.apache.kafka.tools.JmxTool', 'kafka.tools.JmxTool'],
    why: 'a node of kts has no JMX',
    instead: 'with kts.metrics.port it serves the same metrics at http://HOST:PORT/metrics',
  },
];

/** `name` is a script name, with or without `.sh`, or a class name. */
export function javaProgram(name: string): Pick<JavaProgram, 'why' | 'instead'> | undefined {
  const plain = name.replace(/^.*\//, '').replace(/\.(?:sh|bat)$/, '');
  return PROGRAMS.find(({ scripts, classes }) => scripts.includes(plain) || classes.includes(name));
}
