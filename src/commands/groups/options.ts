/** `groups`: the options of kafka-groups.sh. */
import {
  BOOTSTRAP,
  COMMAND_CONFIG,
  flag,
  HELP,
  OUTPUT,
  tool,
  VERSION,
  value,
  WATCH,
} from '../../console/options/table.ts';

export const groupsTable = tool({
  name: 'groups',
  parser: 'joptsimple',
  summary: 'list groups of every kind: of consumers, share groups, Kafka Streams, Kafka Connect',
  worksBare: true,
  options: [
    flag('--list', 'the one thing it does (default mode: may be left out)'),
    flag('--consumer', 'only groups of consumers, of either type'),
    flag('--share', 'only share groups'),
    flag('--streams', 'only groups of Kafka Streams'),
    value('--group-type', 'TYPE', 'only this type: classic, consumer, share or streams'),
    value('--protocol', 'NAME', 'only groups of this protocol, as consumer or connect'),
    OUTPUT,
    WATCH,
    BOOTSTRAP,
    COMMAND_CONFIG,
    HELP,
    VERSION,
  ],
  examples: [
    { what: 'all there are', line: 'kts groups' },
    { what: 'those of Kafka Connect', line: 'kts groups --protocol connect' },
  ],
});
