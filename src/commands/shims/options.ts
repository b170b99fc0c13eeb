/** The options of `shims`, which has no Kafka equivalent. */
import { flag, HELP, tool, VERSION } from '../../console/options/table.ts';

export const shimsTable = tool({
  name: 'shims',
  parser: 'joptsimple',
  summary: "install kafka-topics.sh and Kafka's other scripts, so that existing scripts run unchanged",
  word: { name: 'DIRECTORY', help: 'the directory for the scripts; created if necessary' },
  options: [flag('--force', 'overwrite files that kts did not write', { ktsOnly: 'wrapper' }), HELP, VERSION],
  examples: [
    { what: 'install into a Kafka-style directory layout', line: 'kts shims /opt/kafka/bin' },
    { what: 'install for the current user', line: 'kts shims ~/.local/bin' },
  ],
});
