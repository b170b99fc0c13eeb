/** Compares the validation of tiered storage configs with the recorded responses of Kafka 4.4.0. */
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { startBroker } from '../../../src/entry/broker.ts';
import { type Recording, runMatrix } from './tiered-matrix.ts';

it("responds to topic and broker configs with Kafka's codes and messages", async () => {
  const store = mkdtempSync(join(tmpdir(), 'kts-store-'));
  const broker = await startBroker({ properties: { 'kts.remote.storage.url': store } });
  onTestFinished(async () => {
    await broker.stop();
    rmSync(store, { recursive: true });
  });
  const kafka = JSON.parse(
    readFileSync(new URL('../facts/tiered-responses.json', import.meta.url), 'utf8'),
  ) as Recording;
  const expected = kafka.order.split(' ').map((index) => kafka.responses[Number(index)]);
  const exchanges = await runMatrix(broker.bootstrapServers);
  expect(exchanges).toHaveLength(expected.length);
  const compared = exchanges.map(([request, kts], index) => ({ request, kts, kafka: expected[index] }));
  expect(compared.filter((one) => one.kts !== one.kafka)).toEqual([]);
});
