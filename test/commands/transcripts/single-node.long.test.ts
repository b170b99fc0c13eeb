/** Replays the recorded runs of Kafka's tools in strict mode against the embedded broker. */
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import type { TranscriptCase } from '../../support/transcripts.ts';
import { DIFFERENT, DIFFERENT_BY_BROKER, TIMING_DEPENDENT } from './known-differences.ts';
import { replay } from './replay.ts';
import { isPlayed, reasonIn, SCENARIOS } from './scenarios.ts';
import { embeddedWorld, type World } from './world.ts';

let world: World;

beforeAll(async () => {
  world = await embeddedWorld();
});

afterAll(async () => {
  await world?.[Symbol.asyncDispose]();
});

describe.each(SCENARIOS)('$title', (scenario) => {
  beforeAll(() => scenario.prepare?.(world));
  afterAll(() => scenario.after?.());

  const play = async (test: TranscriptCase) => {
    await scenario.before?.(world, test);
    const difference = await replay((await scenario.adapt?.(test, world)) ?? test, world.values);
    if (reasonIn(TIMING_DEPENDENT, scenario.file, test.id) !== undefined) return;
    // An intentional difference must still occur.
    const isIntentional = reasonIn({ ...DIFFERENT, ...DIFFERENT_BY_BROKER }, scenario.file, test.id) !== undefined;
    if (isIntentional) expect(difference).toBeDefined();
    else expect(difference).toBeUndefined();
  };
  const run = scenario.isConcurrent ? it.concurrent : it;
  const cases = scenario.cases.filter((test) => isPlayed(test, { isKafka: false }));
  run.each(cases.map((test) => [test.id, test] as const))('%s', (_, test) => play(test));
});
