/**
 * Plays random group scenarios against kts and Kafka's coordinator, and compares responses and records after every
 * step.
 */
import process from 'node:process';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { differenceOf } from '../../coordinator/group/games/differences.ts';
import { KafkaCoordinator } from '../../coordinator/group/games/kafka-coordinator.ts';
import { KAFKA_JARS } from './support/tools.ts';

const GAMES = Number(process.env['KTS_TEST_RUNS'] ?? 100);
const FIRST = Number(process.env['KTS_TEST_SEED'] ?? 0);

describe.skipIf(KAFKA_JARS === undefined)('a group in random scenarios', () => {
  let kafka: KafkaCoordinator;

  beforeAll(() => {
    kafka = new KafkaCoordinator(KAFKA_JARS as string);
  });

  afterAll(() => kafka.close());

  it('is coordinated as by Kafka', async () => {
    for (let game = FIRST; game < FIRST + GAMES; game++) {
      const difference = await differenceOf(kafka, game);
      expect(difference, `game ${game}`).toBeNull();
    }
  }, 300_000);
});
