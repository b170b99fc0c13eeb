/** `log-dirs`: the options of kafka-log-dirs.sh. */
import { BOOTSTRAP, COMMAND_CONFIG, flag, HELP, OUTPUT, tool, VERSION, value } from '../../console/options/table.ts';

export const logDirsTable = tool({
  name: 'log-dirs',
  parser: 'joptsimple',
  summary: 'tell which directories of the brokers hold which partitions, and how large they are',
  word: { name: 'TOPIC', help: 'a topic, beside those of --topic-list; may be repeated' },
  options: [
    flag('--describe', 'the one thing it does (default mode: may be left out)'),
    value('--topic-list', 'TOPIC,…', 'only these topics (default: all)', { default: '' }),
    value('--broker-list', 'ID,…', 'only these brokers (default: all)', { default: '' }),
    OUTPUT,
    BOOTSTRAP,
    COMMAND_CONFIG,
    HELP,
    VERSION,
  ],
  examples: [
    { what: 'what takes so much of the disks', line: 'kts log-dirs' },
    { what: 'where a topic lies, for programs', line: 'kts log-dirs orders --output json' },
  ],
});
