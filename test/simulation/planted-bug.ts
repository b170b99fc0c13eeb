/** A planted bug changes the product for one run, and a checker has to detect it. */
import { Seeded } from '../../src/base/seeded.ts';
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
  /** Forces the conditions that a rare bug needs, and returns functions that restore the defaults. */
  readonly force?: () => (() => void)[];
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

/** Makes every random pick that offers `choice` return it. */
export function alwaysPick(choice: string): () => void {
  const { pick } = Seeded.prototype;
  return replace(Seeded.prototype, 'pick', {
    value(this: Seeded, values: readonly unknown[]) {
      return values.includes(choice) ? choice : pick.call(this, values);
    },
  });
}
