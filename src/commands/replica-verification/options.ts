/** `replica-verification`: the options of kafka-replica-verification.sh. */
import { BROKERS, flag, HELP, tool, VERSION, value } from '../../console/options/table.ts';

export const replicaVerificationTable = tool({
  name: 'replica-verification',
  parser: 'joptsimple',
  summary: 'compare what the replicas of topics hold, until it is stopped',
  options: [
    value('--topics-include', 'REGEX', 'the topics', { default: '.*' }),
    value('--time', 'MS', 'begin at a time, with the next record (-1) or the oldest (-2)', {
      type: 'int64',
      default: '-1',
    }),
    flag('--once', 'begin with the oldest record, and end once all that there is has been compared', { ktsOnly: true }),
    value('--report-interval-ms', 'MS', 'how often it tells how far it is', { type: 'int64', default: '30000' }),
    value('--fetch-size', 'BYTES', 'how much of a partition is asked for at a time', {
      type: 'int32',
      default: '1048576',
    }),
    value('--max-wait-ms', 'MS', 'how long brokers wait for new records', { type: 'int32', default: '1000' }),
    value('--broker-list', 'HOST:PORT,…', 'the brokers to ask first', { required: true }),
    { ...BROKERS, ktsOnly: true },
    HELP,
    VERSION,
  ],
  examples: [
    { what: 'are all copies of a topic the same?', line: 'kts replica-verification --topics-include orders --once' },
  ],
});
