/** `delete-records`: the options of kafka-delete-records.sh. */
import { BOOTSTRAP, COMMAND_CONFIG, DRY_RUN, HELP, OUTPUT, tool, VERSION, value } from '../../console/options/table.ts';

export const deleteRecordsTable = tool({
  name: 'delete-records',
  parser: 'joptsimple',
  summary: 'delete the oldest records of partitions, up to an offset',
  word: { name: 'TOPIC:PARTITION:OFFSET', help: 'delete what is before that offset; may be repeated' },
  options: [
    value(
      '--offset-json-file',
      'FILE',
      'the offsets instead: {"partitions":[{"topic":"a","partition":0,"offset":5}],"version":1}, or in default mode lines as get-offsets prints them; - is stdin',
      { required: true },
    ),
    DRY_RUN,
    OUTPUT,
    BOOTSTRAP,
    COMMAND_CONFIG,
    HELP,
    VERSION,
  ],
  examples: [
    { what: 'what is before offset 100', line: 'kts delete-records orders:0:100' },
    {
      what: 'all that was written before today',
      line: 'kts get-offsets orders --time 1767222000000 | kts delete-records --offset-json-file -',
    },
  ],
});
