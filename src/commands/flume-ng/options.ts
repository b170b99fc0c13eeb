/** The options of `kts flume-ng`, which follow those of Flume's script. */
import { flag, HELP, tool, VERSION, value } from '../../cli/options/table.ts';

export const flumeNgTable = tool({
  name: 'flume-ng',
  parser: 'joptsimple',
  group: 'Replacements for other programs',
  summary: 'run an Apache Flume agent file',
  javaClasses: ['org.apache.flume.node.Application'],
  worksBare: true,
  word: { name: 'agent', help: 'run an agent until it is stopped', isCheckedByCommand: true },
  options: [
    value('--name', 'NAME', 'the agent to run', { short: '-n', required: true }),
    value('--conf-file', 'FILE', 'the agent file', { short: '-f', type: 'file', required: true }),
    value('--conf', 'DIR', 'another directory to search for JavaScript interceptors', { short: '-c' }),
    value('--property', 'NAME=VALUE', 'a Java system property; also written -DNAME=VALUE', { many: true }),
    flag('--no-reload-conf', 'do not restart the agent when its file changes'),
    flag('--dry-run', 'check the file and show where events would go', { short: '-d' }),
    HELP,
    VERSION,
  ],
  examples: [
    { what: 'run the agent a1', line: 'kts flume-ng agent -n a1 -f file_to_kafka.conf' },
    { what: 'check whether kts can run a file', line: 'kts flume-ng agent -n a1 -f agent.conf --dry-run' },
  ],
});
