/** Collects the mismatches found in files. Kafka's tool prints them last, in the iteration order of its Java maps. */
import { ComputedMap } from '../../base/java/order.ts';
import { getOrCreate } from '../../base/maps.ts';

type Pair = readonly [number, number];

interface Kind {
  readonly title: (path: string) => string;
  readonly line: (pair: Pair) => string;
  /**
   * Kafka's tool keeps these pairs in a map that is sorted by the first number, so duplicates of that number are
   * dropped.
   */
  readonly order?: 'ascending' | 'descending';
}

const KINDS = {
  offsetIndex: {
    title: (path) => `Mismatches in :${path}`,
    line: ([index, log]) => `  Index offset: ${index}, log offset: ${log}`,
    order: 'descending',
  },
  timestamp: {
    title: (path) => `Found timestamp mismatch in :${path}`,
    line: ([index, log]) => `  Index timestamp: ${index}, log timestamp: ${log}`,
  },
  timestampOrder: {
    title: (path) => `Found out of order timestamp in :${path}`,
    line: ([index, previous]) => `  Index timestamp: ${index}, Previously indexed timestamp: ${previous}`,
  },
  offsetNotFound: {
    title: (path) => `The following indexed offsets are not found in :${path}`,
    line: ([index, log]) => `Indexed offset: ${index}, found log offset: ${log}`,
  },
  gap: {
    title: (path) => `Non-consecutive offsets in ${path}`,
    line: ([last, next]) => `  ${last} is followed by ${next}`,
    order: 'ascending',
  },
} as const satisfies Readonly<Record<string, Kind>>;

export type MismatchKind = keyof typeof KINDS;

export class Mismatches {
  readonly #withGaps: boolean;
  readonly #pairs = new Map<MismatchKind, ComputedMap<Pair[]>>();

  /**
   * Gaps are not corruption: compaction creates them, and Kafka's tool also reports one if a segment does not start at
   * offset 0.
   */
  constructor({ withGaps }: { readonly withGaps: boolean }) {
    this.#withGaps = withGaps;
  }

  add(kind: MismatchKind, path: string, pair: Pair): void {
    const byPath = getOrCreate(this.#pairs, kind, () => new ComputedMap<Pair[]>());
    byPath.computeIfAbsent(path, () => []).push(pair);
  }

  /** Reports that offset `next` directly follows offset `last`, with offsets missing in between. */
  gap(path: string, last: number, next: number): void {
    if (this.#withGaps) this.add('gap', path, [last, next]);
  }

  lines(): string[] {
    return (Object.keys(KINDS) as MismatchKind[]).flatMap((name) => {
      const kind: Kind = KINDS[name];
      const byPath = this.#pairs.get(name)?.entries() ?? [];
      return byPath.flatMap(([path, pairs]) => [kind.title(path), ...inOrder(pairs, kind.order).map(kind.line)]);
    });
  }
}

function inOrder(pairs: readonly Pair[], order: Kind['order']): readonly Pair[] {
  if (order === undefined) return pairs;
  const sorted = [...new Map(pairs)].sort(([a], [b]) => a - b);
  return order === 'ascending' ? sorted : sorted.reverse();
}
