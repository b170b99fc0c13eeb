/** The options of `jps`, through which scripts that look for Java processes find kts. */
import { HELP, tool, VERSION } from '../../cli/options/table.ts';

export const jpsTable = tool({
  name: 'jps',
  parser: 'joptsimple',
  group: 'Replacements for other programs',
  summary: "list your running nodes and tools like Java's jps",
  hasStrictMode: true,
  word: {
    name: '-- OPTIONS',
    help: "the options of Java's jps: -q pids only, -l full class names, -m program arguments, -v JVM arguments",
  },
  options: [HELP, VERSION],
  examples: [{ what: 'include the arguments of each process', line: 'kts jps -- -m' }],
});
