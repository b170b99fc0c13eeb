/**
 * Runs random group scenarios against kts and Kafka's coordinator, and compares responses and records after every
 * step.
 */
import process from 'node:process';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { differenceOf } from '../../coordinator/group/scenarios/differences.ts';
import { KafkaCoordinator } from '../../coordinator/group/scenarios/kafka-coordinator.ts';
import { KAFKA_JARS } from './support/tools.ts';

const SCENARIOS = Number(process.env['KTS_TEST_RUNS'] ?? 100);
const FIRST = Number(process.env['KTS_TEST_SEED'] ?? 0);

describe.skipIf(KAFKA_JARS === undefined)('a group in random scenarios', () => {
  let kafka: KafkaCoordinator;

  beforeAll(() => {
    kafka = new KafkaCoordinator(KAFKA_JARS as string);
  });

  afterAll(() => kafka.close());

  it('is coordinated as by Kafka', async () => {
    for (let scenario = FIRST; scenario < FIRST + SCENARIOS; scenario++) {
      const difference = await differenceOf(kafka, scenario);
      expect(difference, `scenario ${scenario}`).toBeNull();
    }
  }, 300_000);
});
