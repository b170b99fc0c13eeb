/**
 * Records Apache Kafka's responses and records for the scenario of scenario.ts in responses.txt and records.txt. Starts its own
 * node. Needs java, and mvn on the first run.
 *
 * node test/coordinator/share/parity/record.ts
 */
import { readFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { decodeRecord, type ShareRecord } from '../../../../src/coordinator/share/share-records.ts';
import { forEachBatch } from '../../../../src/protocol/batch/batch.ts';
import { forEachRecord } from '../../../../src/protocol/batch/record.ts';
import { createTopicsRequest, createTopicsResponse } from '../../../../src/protocol/messages/create-topics.ts';
import { findCoordinatorRequest, findCoordinatorResponse } from '../../../../src/protocol/messages/find-coordinator.ts';
import { makeHome, startNode } from '../../../e2e/conformance/support/node.ts';
import { RawConnection } from '../../../support/raw-connection.ts';
import { recordText, run, UPDATES_PER_SNAPSHOT } from './scenario.ts';

const UNKNOWN_ID = 'AAAAAAAAAAAAAAAAAAAAdg';

const properties = {
  'share.coordinator.state.topic.num.partitions': '1',
  'share.coordinator.state.topic.replication.factor': '1',
  'share.coordinator.state.topic.min.isr': '1',
  'share.coordinator.snapshot.update.records.per.snapshot': String(UPDATES_PER_SNAPSHOT),
};
const home = await makeHome(properties, 'kafka', 'static');
const node = await startNode(home, 'kafka');
try {
  const connection = await RawConnection.open(home.bootstrap);
  const topics = [
    { name: 't', numPartitions: 3 },
    { name: 'u', numPartitions: 1 },
  ].map((topic) => ({ ...topic, replicationFactor: 1, assignments: [], configs: [] }));
  const created = await connection.send(createTopicsRequest, createTopicsResponse, 7, { topics, timeoutMs: 30_000 });
  const topicIds = [...created.topics.map(({ topicId }) => topicId), UNKNOWN_ID];
  const keys = { keyType: 2, coordinatorKeys: [`g:${topicIds[0]}:0`] };
  for (;;) {
    const { coordinators } = await connection.send(findCoordinatorRequest, findCoordinatorResponse, 6, keys);
    if (coordinators[0]?.errorCode === 0) break;
    await sleep(100);
  }
  await sleep(2000);
  const send = (...[request, response, version, body]: Parameters<Parameters<typeof run>[0]['send']>) =>
    connection.send(request, response, version, body as never) as never;
  const responses = await run({ topicIds, send });
  connection.close();
  await node.stop();
  const log = readFileSync(path.join(home.logDirectory, '__share_group_state-0/00000000000000000000.log'));
  const records: ShareRecord[] = [];
  forEachBatch(log, (bytes, at) => {
    forEachRecord(bytes, at, ({ keyStart, keyLength, valueStart, valueLength }) => {
      const value = valueLength < 0 ? null : bytes.subarray(valueStart, valueStart + valueLength);
      const record = decodeRecord(bytes.subarray(keyStart, keyStart + keyLength), value);
      if (record !== null) records.push(record);
    });
  });
  const texts = { responses, records: records.map((record) => recordText(record, topicIds)) };
  for (const [name, lines] of Object.entries(texts)) {
    writeFileSync(path.join(import.meta.dirname, `${name}.txt`), `${lines.join('\n')}\n`);
  }
} finally {
  await node.stop();
  home.remove();
}
