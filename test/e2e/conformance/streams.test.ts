/**
 * A word count on Kafka Streams with exactly_once_v2, killed and restarted with its broker: every word has each of its
 * counts once, in order.
 *   KTS_TEST_KILLS (10)
 */
import process from 'node:process';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { classPathOf } from './support/application.ts';
import { ApplicationDrill, PROGRESS_MS } from './support/application-drill.ts';
import { KAFKA_JARS } from './support/tools.ts';

const KILLS = Number(process.env['KTS_TEST_KILLS'] ?? 10);
const CLASS_PATH = classPathOf('streams');
const WORDS = 50;

/** Three words for each number. */
const lineOf = (n: number) => [n, n * 7, n * n].map((word) => `w${word % WORDS}`).join(' ');

describe.skipIf(CLASS_PATH === undefined || KAFKA_JARS === undefined)('Kafka Streams, exactly once', () => {
  let drill: ApplicationDrill;

  beforeAll(async () => {
    drill = await ApplicationDrill.start({
      classPath: CLASS_PATH as string,
      main: 'WordCount',
      group: 'word-count',
      input: 'lines',
      output: 'counts',
      value: lineOf,
    });
  });

  afterAll(() => drill?.close());

  it(`counts every word exactly after ${KILLS} kills`, { timeout: (KILLS + 2) * PROGRESS_MS }, async () => {
    const lines = await drill.run(KILLS);
    const counts = new Map<string, number[]>();
    for (const [word, count] of await drill.committed(lines * 3)) {
      counts.set(word, [...(counts.get(word) ?? []), Number(count)]);
    }
    const expected = new Map<string, number>();
    for (let n = 0; n < lines; n++) {
      for (const word of lineOf(n).split(' ')) expected.set(word, (expected.get(word) ?? 0) + 1);
    }
    expect(new Map([...counts].map(([word, list]) => [word, list.length]))).toEqual(expected);
    for (const [word, list] of counts) expect(list, word).toEqual(list.map((_, at) => at + 1));
    console.log(`${lines} lines, ${KILLS} kills`);
  });
});
