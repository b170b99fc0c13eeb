/** `copy`: records from topic to topic. */
import { FROM, TO } from '../../console/options/records.ts';
import { BOOTSTRAP, COMMAND_CONFIG, flag, HELP, tool, VERSION, value } from '../../console/options/table.ts';

export const copyTable = tool({
  name: 'copy',
  parser: 'joptsimple',
  summary: 'copy the records of a topic to another one, also in another cluster',
  word: { name: 'FROM TO', help: 'two topics; between clusters the second may be left out when it has the same name' },
  options: [
    FROM,
    TO,
    flag('--follow', 'go on with the records that come, until Ctrl-C', { short: '-f', ktsOnly: true }),
    flag('--again', 'copy everything once more, also what an earlier copy has brought', { ktsOnly: true }),
    value('--to-bootstrap-server', 'HOST:PORT,…', 'the brokers of the second topic, if they are others', {
      ktsOnly: true,
    }),
    value('--to-command-config', 'FILE', 'properties for the client of the second topic', {
      type: 'file',
      ktsOnly: true,
    }),
    value('--to-profile', 'NAME', 'the cluster of the second topic, as kts profile knows it', { ktsOnly: true }),
    BOOTSTRAP,
    COMMAND_CONFIG,
    HELP,
    VERSION,
  ],
  examples: [
    { what: 'within a cluster', line: 'kts copy orders orders-copy' },
    { what: 'to another cluster, and all that comes', line: 'kts copy -f orders --to-bootstrap-server other:9092' },
    { what: 'the last day, to the cluster of a profile', line: 'kts copy orders --from 1d --to-profile test' },
  ],
});
