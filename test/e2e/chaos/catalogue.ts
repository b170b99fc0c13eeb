/** The applications that measure `kts chaos`: mistakes from public reports, their correct twins, and the kts worker. */
import path from 'node:path';
import type { MISTAKES } from '../../../src/addons/testing/chaos/mistakes.ts';
import type { Kind } from '../../../src/addons/testing/chaos/verdict.ts';

/** What has happened to records, or the likely mistake of a failure that is not about single records. */
type Finding = Kind | keyof typeof MISTAKES;

export interface Application {
  readonly name: string;
  readonly variant: 'mistake' | 'twin';
  readonly file: string;
  readonly argument: string;
  /** The options that state the application's guarantee. No other option differs from its default. */
  readonly options: readonly string[];
  /** A mistake counts as found if the report has one of these findings. */
  readonly findings: readonly Finding[];
}

const EXACTLY_ONCE = ['--guarantee', 'exactly-once'];
const UNORDERED = ['--unordered'];

function pair(file: string, findings: readonly Finding[], options: readonly string[] = []): Application[] {
  const common = { name: path.parse(file).name, file, options };
  return [
    { ...common, variant: 'mistake', argument: 'mistake', findings },
    { ...common, variant: 'twin', argument: 'twin', findings: [] },
  ];
}

function worker(mode: string, options: readonly string[] = []): Application {
  return { name: `worker-${mode}`, variant: 'twin', file: 'kts/worker.mjs', argument: mode, options, findings: [] };
}

export const CATALOGUE: readonly Application[] = [
  ...pair('kafkajs/swallowed-error.mjs', ['lost']),
  ...pair('kafkajs/async-for-each.mjs', ['lost', 'reordered']),
  ...pair('kafkajs/shutdown-skips-batch.mjs', ['lost']),
  ...pair('kafkajs/commit-off-by-one.mjs', ['commitTooLow']),
  ...pair('kafkajs/never-commits.mjs', ['neverCommits']),
  ...pair('kafkajs/random-group.mjs', ['rewinds']),
  ...pair('kafkajs/dead-consumer.mjs', ['unprocessed']),
  ...pair('librdkafka/auto-offset-store.py', ['lost']),
  ...pair('librdkafka/no-delivery-report.py', ['lost']),
  ...pair('librdkafka/leader-ack.py', ['lost']),
  ...pair('librdkafka/retries-reorder.py', ['reordered']),
  ...pair('librdkafka/thread-pool.py', ['reordered']),
  ...pair('librdkafka/offsets-outside-transaction.py', ['duplicated'], EXACTLY_ONCE),
  ...pair('librdkafka/abort-without-rewind.py', ['lost'], EXACTLY_ONCE),
  ...pair('kts/commit-first.mjs', ['lost']),
  ...pair('kts/commit-past-running.mjs', ['lost']),
  ...pair('kts/dropped-key.mjs', ['scattered']),
  ...pair('kts/flush-by-size-only.mjs', ['unprocessed']),
  ...pair('kts/seek-on-assign.mjs', ['lost']),
  ...pair('kts/read-uncommitted.mjs', ['aborted'], EXACTLY_ONCE),
  ...pair('kts/unfenced-zombie.mjs', ['duplicated'], EXACTLY_ONCE),
  worker('key'),
  worker('partition'),
  worker('unordered', UNORDERED),
  worker('retry-topics', UNORDERED),
  worker('exactly-once', EXACTLY_ONCE),
  worker('exactly-once-retry-topics', [...EXACTLY_ONCE, ...UNORDERED]),
  worker('batches'),
  worker('exactly-once-batches', EXACTLY_ONCE),
  worker('circuit-breaker'),
];
