/** The keys and values that producer-perf-test sends. They are views into prepared buffers, valid until the next call. */
import type { Bytes } from '../../client/producer/batch-writer.ts';
import type { RandomNumbers } from '../../console/perf/random-numbers.ts';

export type NextBytes = (index: number) => Bytes | null;

/** Random letters repeat after so many bytes at the earliest, which is more than any batch holds. */
const LETTERS_BYTES = 4 * 1_048_576;

/** Random capital letters, as in Kafka's tool. Each value continues where the one before it has ended. */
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

/** The number of the record as text. */
export function numbers(): NextBytes {
  const source = Buffer.alloc(20);
  const view = { source, start: 0, end: 0 };
  return (index) => {
    view.end = source.write(String(index), 'latin1');
    return view;
  };
}

export function keysOf(how: 'none' | 'range' | 'random', range: number, random: RandomNumbers): NextBytes {
  if (how === 'none') return () => null;
  const number = numbers();
  return how === 'range' ? (index) => number(index % range) : () => number(random.below(range));
}
