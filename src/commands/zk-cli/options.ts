/** The options of `kts zk-cli`. */
import { HELP, tool, VERSION } from '../../cli/options/table.ts';

export const zkCliTable = tool({
  name: 'zk-cli',
  parser: 'joptsimple',
  group: 'Replacements for other programs',
  summary: 'browse cluster metadata like zkCli.sh',
  hasStrictMode: true,
  worksBare: true,
  word: {
    name: '-- [-server HOST:PORT] [COMMAND]',
    help: 'ls, get, stat, create, set, delete or deleteall; omit it for an interactive shell',
  },
  options: [HELP, VERSION],
  examples: [
    { what: 'list the topics', line: 'kts zk-cli -- -server localhost:2181 ls /brokers/topics' },
    { what: 'show the leader of a partition', line: 'kts zk-cli -- get /brokers/topics/orders/partitions/0/state' },
  ],
});
