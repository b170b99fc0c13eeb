/** `e2e-latency`: the options of kafka-e2e-latency.sh. */
import { BOOTSTRAP, HELP, maybe, OUTPUT, tool, VERSION, value } from '../../console/options/table.ts';

const BYTES = { type: 'int32', default: '0' } as const;

export const e2eLatencyTable = tool({
  name: 'e2e-latency',
  parser: 'joptsimple',
  summary: 'measure how long a record takes from the producer to a consumer',
  word: { name: 'TOPIC', help: 'the same as --topic' },
  options: [
    value('--topic', 'NAME', 'where the records go', { required: true }),
    value('--num-records', 'N', 'how many, one after the other (default here: 1000)', {
      required: true,
      type: 'int32',
    }),
    value('--producer-acks', 'HOW', '1 or all: which replicas must have a record (default here: all)', {
      required: true,
    }),
    value('--record-size', 'BYTES', 'the length of the values (default here: 100)', { required: true, type: 'int32' }),
    maybe('--record-key-size', 'BYTES', 'the length of the keys; 0: no keys', BYTES),
    maybe('--num-headers', 'N', 'headers of each record', BYTES),
    maybe('--record-header-key-size', 'BYTES', 'the length of the names of headers', BYTES),
    maybe('--record-header-size', 'BYTES', 'the length of the values of headers; -1: null', BYTES),
    OUTPUT,
    BOOTSTRAP,
    maybe('--command-config', 'FILE', 'properties for the producer and the consumer'),
    HELP,
    VERSION,
  ],
  examples: [
    { what: 'the way there and back, a thousand times', line: 'kts e2e-latency orders' },
    { what: 'when the leader alone is to have a record', line: 'kts e2e-latency orders --producer-acks 1' },
  ],
});
