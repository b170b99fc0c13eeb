/** `shims` and `jps`, with which scripts and programs written for Kafka's scripts and for Java find kts. */
import { flag, HELP, tool, VERSION } from './table.ts';

export const shimsTable = tool({
  name: 'shims',
  parser: 'joptsimple',
  summary: "install kafka-topics.sh and Kafka's other scripts, so that existing scripts run unchanged",
  word: { name: 'DIRECTORY', help: 'the directory for the scripts; created if necessary' },
  options: [flag('--force', 'overwrite files that kts did not write', { ktsOnly: 'wrapper' }), HELP, VERSION],
  examples: [
    { what: "install into a Kafka-style directory layout", line: 'kts shims /opt/kafka/bin' },
    { what: 'install for the current user', line: 'kts shims ~/.local/bin' },
  ],
});

export const jpsTable = tool({
  name: 'jps',
  parser: 'joptsimple',
  hidden: true,
  summary: 'list the running nodes and tools of this user, and then what a real jps lists',
  word: {
    name: '-- WORDS',
    help: "jps's own: -q pids alone, -l whole class names, -m program arguments, -v JVM arguments",
  },
  options: [HELP, VERSION],
  examples: [{ what: 'with the words of each', line: 'kts jps -- -m' }],
});
