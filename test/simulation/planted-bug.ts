/** A planted bug changes the product for one run, and a checker has to detect it. */
import type { GroupKind } from './groups/workload.ts';
import type { Shape } from './shapes.ts';

export interface Canary {
  readonly name: string;
  readonly shape: Shape;
  /** True: only seeds with transactions and compacted topics can show it. False: seeds without them show it sooner. */
  readonly transactions?: boolean;
  /** Only seeds with these kinds of groups can show it. */
  readonly groups?: readonly GroupKind[];
  /** Only seeds with tiered storage can show it. */
  readonly tiered?: boolean;
  /** The seed at which the search starts, for a bug that few seeds expose. It only saves time. */
  readonly firstSeed?: number;
  /** The expected failure message. */
  readonly says: RegExp;
  /** Plants the bug and returns a function that removes it. */
  readonly plant: () => () => void;
}

/** Replaces a method or getter. */
export function replace<T extends object>(prototype: T, name: keyof T, descriptor: PropertyDescriptor): () => void {
  const before = Object.getOwnPropertyDescriptor(prototype, name) as PropertyDescriptor;
  Object.defineProperty(prototype, name, { configurable: true, ...descriptor });
  return () => {
    Object.defineProperty(prototype, name, before);
  };
}
