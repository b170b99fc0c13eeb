/** `dump-log`: the options of kafka-dump-log.sh. */
import { RECORD_FIELDS, WHERE } from '../../cli/options/records.ts';
import { flag, HELP, maybe, tool, VERSION, value } from '../../cli/options/table.ts';

const STRING_DECODER = 'org.apache.kafka.tools.api.StringDecoder';

export const dumpLogTable = tool({
  name: 'dump-log',
  parser: 'joptsimple',
  group: 'Troubleshooting',
  summary: 'print log segments, indexes and snapshots',
  javaClasses: ['org.apache.kafka.tools.DumpLogSegments', 'kafka.tools.DumpLogSegments'],
  word: { name: 'FILE|DIR|TOPIC …', help: 'files, directories, or topics in --data-dir' },
  options: [
    value('--files', 'FILE,…', 'the files to print: .log .checkpoint .index .timeindex .txnindex .snapshot', {
      required: true,
    }),
    flag('--print-data-log', 'print the records as well as the batches'),
    flag('--deep-iteration', 'print the metadata of each record'),
    flag('--skip-record-metadata', 'print only record keys and values'),
    value('--max-bytes', 'BYTES', 'read at most this many bytes of each segment', {
      type: 'int32',
      default: '2147483647',
    }),
    maybe('--key-decoder-class', 'CLASS', 'the class that decodes keys', { default: STRING_DECODER }),
    maybe('--value-decoder-class', 'CLASS', 'the class that decodes values', { default: STRING_DECODER }),
    flag('--offsets-decoder', 'decode the records of __consumer_offsets'),
    flag('--transaction-log-decoder', 'decode the records of __transaction_state'),
    flag('--cluster-metadata-decoder', 'decode the records of __cluster_metadata and of its snapshots'),
    flag('--remote-log-metadata-decoder', 'decode the records of __remote_log_metadata'),
    flag('--share-group-state-decoder', 'decode the records of __share_group_state'),
    flag('--index-sanity-check', 'only run the index sanity check that a broker runs at startup'),
    flag('--verify-index-only', 'verify indexes against their segment without printing the entries'),
    value('--max-message-size', 'BYTES', 'the largest batch size to expect when verifying an index', {
      type: 'int32',
      default: '5242880',
    }),
    value(
      '--from',
      'WHERE',
      'start at an offset (120), the last N records (-10), a time (2026-01-31T12:00) or a duration ago (10m)',
      {
        ktsOnly: true,
      },
    ),
    value('--to', 'WHERE', 'stop before an offset or a time, in the same forms as --from', { ktsOnly: true }),
    WHERE,
    value('--grep', 'REGEX', 'show only records whose key or value matches; /text/i ignores case', { ktsOnly: true }),
    flag('--batches', 'show batches instead of records, in table, JSON, YAML or CSV output', { ktsOnly: true }),
    value(
      '--data-dir',
      'DIR,…',
      'the log directories to search for topics (default: the default data directory of kts server-start)',
      {
        type: 'file',
        ktsOnly: true,
      },
    ),
    RECORD_FIELDS,
    value('--output', 'FORMAT', 'json (a line per record), yaml, csv, table or text (default: a table on a terminal)', {
      ktsOnly: true,
    }),
    HELP,
    VERSION,
  ],
  examples: [
    {
      what: 'search the last ten minutes of a topic, without a broker',
      line: 'kts dump-log orders --from 10m --grep error',
    },
    { what: 'print a segment file', line: 'kts dump-log orders-0/00000000000000000000.log' },
    {
      what: 'decode the cluster metadata log',
      line: 'kts dump-log --cluster-metadata-decoder __cluster_metadata-0/00000000000000000000.log',
    },
  ],
});
