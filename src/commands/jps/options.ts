/** The options of `jps`, through which scripts that look for Java processes find kts. */
import { HELP, tool, VERSION } from '../../cli/options/table.ts';

export const jpsTable = tool({
  name: 'jps',
  parser: 'joptsimple',
  summary: "list this user's running nodes and tools, followed by the output of Java's jps",
  word: {
    name: '-- OPTIONS',
    help: "the options of Java's jps: -q pids only, -l full class names, -m program arguments, -v JVM arguments",
  },
  options: [HELP, VERSION],
  examples: [{ what: 'include the arguments of each process', line: 'kts jps -- -m' }],
});
