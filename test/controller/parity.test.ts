/**
 * Sends the same requests of five brokers to kts and to Apache Kafka 4.4.0 (recorded by parity/record.ts). Responses
 * and records must match in order, for current and older releases.
 */
import { readFileSync } from 'node:fs';
import path from 'node:path';
import { describe, expect, it } from 'vitest';
import { KtsTarget } from './parity/kts-target.ts';
import { RANDOM, runRandom } from './parity/random.ts';
import { runScript } from './parity/script.ts';
import { RELEASES, type Release, World } from './parity/world.ts';

/** Keyed by step name. */
function steps(text: string): Map<string, string> {
  return new Map(
    text
      .trim()
      .split(/^# /m)
      .filter((part) => part !== '')
      .map((part) => [part.slice(0, part.indexOf('\n')), part.trim()]),
  );
}

function recorded(scenario: string): Map<string, string> {
  return steps(readFileSync(path.join(import.meta.dirname, `parity/expected-${scenario}.txt`), 'utf8'));
}

const scenarios = [
  ...RELEASES.map((release) => ({ name: release.name, release, run: runScript })),
  {
    name: RANDOM.name,
    release: RELEASES[0] as Release,
    run: (world: World) => runRandom(world, RANDOM.seed, RANDOM.steps),
  },
];

describe.each(scenarios)('$name', async (scenario) => {
  const expected = recorded(scenario.name);
  const world = new World(await KtsTarget.started(scenario.release));
  await scenario.run(world);
  const actual = steps(world.lines.join('\n'));

  it('has the recorded steps', () => {
    expect([...actual.keys()]).toEqual([...expected.keys()]);
  });

  it.each([...expected.keys()])('%s', (name) => {
    expect(actual.get(name)).toBe(expected.get(name));
  });
});
