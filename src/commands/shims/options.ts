/** The options of `shims`, which has no Kafka equivalent. */
import { flag, HELP, tool, VERSION } from '../../cli/options/table.ts';

export const shimsTable = tool({
  name: 'shims',
  parser: 'joptsimple',
  group: 'Setup',
  summary: "install kafka-topics.sh and Kafka's other scripts",
  word: { name: 'DIRECTORY', help: 'the directory for the scripts; created if necessary' },
  options: [
    flag('--home', 'lay out DIRECTORY as a Kafka home: the scripts in bin, and sample files in config and conf', {
      ktsOnly: 'wrapper',
    }),
    flag('--force', 'overwrite scripts that kts did not write', { ktsOnly: 'wrapper' }),
    HELP,
    VERSION,
  ],
  examples: [
    { what: 'create a Kafka home to follow a tutorial in', line: 'kts shims --home /opt/kafka' },
    { what: 'install only the scripts', line: 'kts shims /opt/kafka/bin' },
    { what: 'install for the current user', line: 'kts shims ~/.local/bin' },
  ],
});
