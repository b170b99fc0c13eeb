/** `dump-log`: the options of kafka-dump-log.sh. */
import { flag, HELP, maybe, tool, VERSION, value } from '../../console/options/table.ts';

const STRING_DECODER = 'org.apache.kafka.tools.api.StringDecoder';

export const dumpLogTable = tool({
  name: 'dump-log',
  parser: 'joptsimple',
  summary: 'print the content of logs, indexes and snapshots, without a broker',
  word: { name: 'FILE|DIR|TOPIC …', help: 'files, directories, or topics in --data-dir' },
  options: [
    value('--files', 'FILE,…', 'the files to print: .log .checkpoint .index .timeindex .txnindex .snapshot', {
      required: true,
    }),
    flag('--print-data-log', 'print the records as well as the batches'),
    flag('--deep-iteration', 'print the metadata of each record'),
    flag('--skip-record-metadata', 'print only the keys and values of the records'),
    value('--max-bytes', 'BYTES', 'read only so many bytes of each log', { type: 'int32', default: '2147483647' }),
    maybe('--key-decoder-class', 'CLASS', 'the class that decodes keys', { default: STRING_DECODER }),
    maybe('--value-decoder-class', 'CLASS', 'the class that decodes values', { default: STRING_DECODER }),
    flag('--offsets-decoder', 'decode the records of __consumer_offsets'),
    flag('--transaction-log-decoder', 'decode the records of __transaction_state'),
    flag('--cluster-metadata-decoder', 'decode the records of __cluster_metadata and of its snapshots'),
    flag('--remote-log-metadata-decoder', 'decode the records of __remote_log_metadata'),
    flag('--share-group-state-decoder', 'decode the records of __share_group_state'),
    flag('--index-sanity-check', 'only make the check of indexes that a broker makes at its start'),
    flag('--verify-index-only', 'only compare indexes with their log'),
    value('--max-message-size', 'BYTES', 'the size of the largest batch, for the check of an index', {
      type: 'int32',
      default: '5242880',
    }),
    value(
      '--from',
      'WHERE',
      'begin with an offset (120), the last records (-10), a time (2026-01-31T12:00) or some time ago (10m)',
      {
        ktsOnly: true,
      },
    ),
    value('--to', 'WHERE', 'end before an offset or a time, in the same forms', { ktsOnly: true }),
    value('--grep', 'REGEX', 'show only records whose key or value matches: text, or /text/i', { ktsOnly: true }),
    flag('--batches', 'show the batches instead of the records, in a table or as data', { ktsOnly: true }),
    value(
      '--data-dir',
      'DIR,…',
      'the log directories with the topics (default: that of a node without a properties file)',
      {
        type: 'file',
        ktsOnly: true,
      },
    ),
    value('--output', 'FORMAT', 'json (a line per record), yaml, csv, table or text (default: a table on a terminal)', {
      ktsOnly: true,
    }),
    HELP,
    VERSION,
  ],
  examples: [
    { what: 'the last errors of a topic, without a broker', line: 'kts dump-log orders --from 10m --grep error' },
    { what: 'the batches of a segment', line: 'kts dump-log orders-0/00000000000000000000.log' },
    {
      what: 'the records of the controllers',
      line: 'kts dump-log --cluster-metadata-decoder __cluster_metadata-0/00000000000000000000.log',
    },
  ],
});
