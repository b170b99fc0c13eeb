/** The keys and values that producer-perf-test sends. They are views into prepared buffers, valid until the next call. */
import type { RandomNumbers } from '../../cli/perf/random-numbers.ts';
import type { Bytes } from '../../protocol/batch/record-encoding.ts';

export type NextBytes = (index: number) => Bytes | null;

/** The random data repeats only after this many bytes, which is more than any batch holds. */
const LETTERS_BYTES = 4 * 1_048_576;

/** Generates random capital letters, as Kafka's tool does. Each value is the next slice of a shared buffer. */
export function lettersOf(size: number, random: RandomNumbers): NextBytes {
  const source = Buffer.allocUnsafe(LETTERS_BYTES + size);
  for (let at = 0; at < source.length; at++) source[at] = 65 + random.below(26);
  const view = { source, start: 0, end: 0 };
  return () => {
    view.start = view.end > LETTERS_BYTES ? 0 : view.end;
    view.end = view.start + size;
    return view;
  };
}

export function anyOf(values: readonly Buffer[], random: RandomNumbers): NextBytes {
  const views = values.map((source) => ({ source, start: 0, end: source.length }));
  return () => views[random.below(views.length)] as Bytes;
}

/** Generates the record's index as decimal text. */
export function numbers(): NextBytes {
  const source = Buffer.alloc(20);
  const view = { source, start: 0, end: 0 };
  return (index) => {
    view.end = source.write(String(index), 'latin1');
    return view;
  };
}

export function keysOf(distribution: 'none' | 'range' | 'random', range: number, random: RandomNumbers): NextBytes {
  if (distribution === 'none') return () => null;
  const number = numbers();
  return distribution === 'range' ? (index) => number(index % range) : () => number(random.below(range));
}
