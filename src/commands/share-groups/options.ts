/** `share-groups`: the options of kafka-share-groups.sh. */
import { BOOTSTRAP, COMMAND_CONFIG, flag, HELP, maybe, OUTPUT, tool, VERSION, value, WATCH } from '../../console/options/table.ts';

export const shareGroupsTable = tool({
  name: 'share-groups',
  parser: 'joptsimple',
  summary: 'list, describe, reset and delete share groups, whose members share partitions',
  word: { name: 'GROUP', help: 'the same as --group' },
  options: [
    flag('--list', 'print the groups'),
    flag('--describe', 'print where partitions begin for a group, or --members, or --state'),
    flag('--reset-offsets', 'let a group begin elsewhere, with --dry-run or --execute'),
    flag('--delete', 'delete groups'),
    flag('--delete-offsets', 'forget topics of a group'),
    value('--group', 'ID', 'the group; may be repeated', { many: true }),
    flag('--all-groups', 'all share groups'),
    value('--topic', 'TOPIC[:P,…]', 'the topic, or partitions of it; may be repeated', { many: true }),
    flag('--all-topics', 'all topics of the group'),
    flag('--members', 'describe the members', { onlyWith: ['describe'] }),
    flag('--offsets', 'describe the offsets (the default)', { onlyWith: ['describe'] }),
    maybe('--state', 'STATES', 'describe the state; with --list: only groups in these states', {
      onlyWith: ['describe', 'list'],
    }),
    flag('--verbose', 'describe more', { onlyWith: ['describe'] }),
    flag('--to-earliest', 'reset to the oldest record'),
    flag('--to-latest', 'reset to the end'),
    flag('--to-current', 'reset to the current offset'),
    value('--to-offset', 'OFFSET', 'reset to this offset', { type: 'int64' }),
    value('--to-datetime', 'TIME', 'reset to a time: 2026-01-31T12:00:00.000'),
    value('--from-file', 'CSV', 'reset as the file says', { type: 'file' }),
    flag('--dry-run', 'only show what a reset would do'),
    flag('--execute', 'do the reset'),
    flag('--export', 'print the result as CSV'),
    value('--timeout', 'MS', 'how long to wait for an answer', { type: 'int64', default: '30000' }),
    OUTPUT,
    WATCH,
    BOOTSTRAP,
    COMMAND_CONFIG,
    HELP,
    VERSION,
  ],
  examples: [
    { what: 'how far a group is', line: 'kts share-groups --describe jobs' },
    {
      what: 'begin with the oldest record',
      line: 'kts share-groups --reset-offsets --group jobs --topic orders --to-earliest --execute',
    },
  ],
});
