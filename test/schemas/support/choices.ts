/** The choices from which the generators build a schema, and a similar one that deviates in a few of them. */
import { Seeded } from '../../../src/base/seeded.ts';

export interface Choices {
  /** Returns a number from 0 to `count` - 1. */
  choose(place: string, count: number): number;
  pick<T>(place: string, values: readonly T[]): T;
}

/** Each choice depends only on the seed and its place, so one deviation does not shift the others. */
export function choicesOf(seed: number, deviatesOneIn?: number): Choices {
  const choose = (place: string, count: number): number => {
    const deviates = deviatesOneIn !== undefined && new Seeded(`${seed}${place}?`).int(deviatesOneIn) === 0;
    return new Seeded(`${seed}${place}${deviates ? '!' : ''}`).int(count);
  };
  return { choose, pick: <T>(place: string, values: readonly T[]) => values[choose(place, values.length)] as T };
}
