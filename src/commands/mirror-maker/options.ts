/** The options of `kts mirror-maker`, which follow those of Kafka's connect-mirror-maker.sh. */
import { flag, HELP, tool, value } from '../../cli/options/table.ts';

export const mirrorMakerTable = tool({
  name: 'mirror-maker',
  parser: 'joptsimple',
  group: 'Replacements for other programs',
  summary: 'run a MirrorMaker 2 properties file',
  javaClasses: ['org.apache.kafka.connect.mirror.MirrorMaker'],
  word: { name: 'mm2.properties', help: "MirrorMaker's configuration file", isCheckedByCommand: true },
  options: [
    value('--clusters', 'CLUSTER…', 'run only the flows and heartbeats into these clusters', { many: true }),
    flag('--dry-run', 'check the file and show its flows, without connecting'),
    flag('--append', 'also copy into renamed topics that have records of other producers'),
    flag('--resume', 'continue the flows that were cut over'),
    value('--metrics', '[HOST:]PORT', 'serve Prometheus metrics at /metrics (default host: localhost)'),
    flag('-daemon', 'run in the background', { ktsOnly: 'wrapper' }),
    HELP,
  ],
  examples: [
    { what: 'run all flows', line: 'kts mirror-maker mm2.properties' },
    { what: 'check whether kts can run a file', line: 'kts mirror-maker mm2.properties --dry-run' },
    { what: 'run the flows into one cluster', line: 'kts mirror-maker mm2.properties --clusters backup' },
  ],
});
