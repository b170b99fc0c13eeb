/** `e2e-latency`: the options of kafka-e2e-latency.sh. */
import { BOOTSTRAP, DRY_RUN, HELP, maybe, OUTPUT, sameAs, tool, VERSION, value } from '../../cli/options/table.ts';

const BYTES = { type: 'int32', default: '0' } as const;

export const e2eLatencyTable = tool({
  name: 'e2e-latency',
  parser: 'joptsimple',
  group: 'Tests and benchmarks',
  summary: 'measure the latency from producer to consumer',
  javaClasses: ['org.apache.kafka.tools.EndToEndLatency', 'kafka.tools.EndToEndLatency'],
  word: sameAs('--topic', 'TOPIC'),
  options: [
    value('--topic', 'NAME', 'the topic to use', { required: true }),
    value('--num-records', 'N', 'the number of records, sent one at a time (default: 1000; required in strict mode)', {
      required: true,
      type: 'int32',
    }),
    value('--producer-acks', 'ACKS', "the producer's acks: 1 or all (default: all; required in strict mode)", {
      required: true,
    }),
    value('--record-size', 'BYTES', 'the size of each value (default: 100; required in strict mode)', {
      required: true,
      type: 'int32',
    }),
    maybe('--record-key-size', 'BYTES', 'the size of each key; 0 means no key', BYTES),
    maybe('--num-headers', 'N', 'the number of headers per record', BYTES),
    maybe('--record-header-key-size', 'BYTES', 'the size of each header key', BYTES),
    maybe('--record-header-size', 'BYTES', 'the size of each header value; -1 means null', BYTES),
    OUTPUT,
    BOOTSTRAP,
    maybe('--command-config', 'FILE', 'properties file for the producer and the consumer'),
    DRY_RUN,
    HELP,
    VERSION,
  ],
  examples: [
    { what: 'measure 1,000 round trips', line: 'kts e2e-latency orders' },
    { what: 'measure with acks=1', line: 'kts e2e-latency orders --producer-acks 1' },
  ],
});
