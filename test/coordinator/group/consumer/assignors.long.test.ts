/** Compares the assignors with Kafka's on seeded random groups, recorded by parity/record-assignors.ts. */
import { readFileSync } from 'node:fs';
import path from 'node:path';
import { expect, it } from 'vitest';
import { digest, drawGroup, GROUP_COUNT, responseOf, textOf } from './parity/random-groups.ts';

it("matches Kafka's assignments in thousands of groups", () => {
  const recorded = readFileSync(path.join(import.meta.dirname, 'parity', 'assignors.txt'), 'utf8').replaceAll('\n', '');
  expect(recorded).toHaveLength(8 * GROUP_COUNT);
  for (let index = 0; index < GROUP_COUNT; index++) {
    const group = drawGroup(index);
    if (digest(responseOf(group)) !== recorded.slice(8 * index, 8 * index + 8))
      expect.fail(`Kafka assigns group ${index} in another way: ${textOf(group)}`);
  }
});
