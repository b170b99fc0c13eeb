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
    scripts: ['connect-plugin-path'],
    classes: ['org.apache.kafka.tools.ConnectPluginPath'],
    why: 'kts cannot load Java plugins, so it has no tool for their manifests',
    instead: 'run kts connect, which lists its plugins at /connector-plugins',
  },
  {
    scripts: ['kafka-mirror-maker'],
    classes: ['kafka.tools.MirrorMaker'],
    why: 'MirrorMaker 1 was removed in Kafka 4.0 and is not part of kts',
    instead:
      'use kts mirror to keep another cluster in step, kts mirror-maker for an mm2.properties file, or kts copy for one topic',
  },
  {
    scripts: ['trogdor'],
    classes: [
      'org.apache.kafka.trogdor.agent.Agent',
      'org.apache.kafka.trogdor.agent.AgentClient',
      'org.apache.kafka.trogdor.coordinator.Coordinator',
      'org.apache.kafka.trogdor.coordinator.CoordinatorClient',
    ],
    why: "Trogdor is Apache Kafka's own test framework and is not part of kts",
    instead: 'for load tests, use kts producer-perf-test, kts consumer-perf-test or kts e2e-latency',
  },
  {
    scripts: ['kafka-jmx', 'jmx'],
    classes: ['org.apache.kafka.tools.JmxTool', 'kafka.tools.JmxTool'],
    why: 'JMX is not supported by kts',
    instead: 'set kts.metrics.port to get the same metrics at http://HOST:PORT/metrics',
  },
];

/** `name` is a script name, with or without `.sh`, or a class name. */
export function javaProgram(name: string): Pick<JavaProgram, 'why' | 'instead'> | undefined {
  const plain = name.replace(/^.*\//, '').replace(/\.(?:sh|bat)$/, '');
  return PROGRAMS.find(({ scripts, classes }) => scripts.includes(plain) || classes.includes(name));
}
