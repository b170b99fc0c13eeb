import { afterEach, beforeEach, expect, it } from 'vitest';
import { deletedTopicsPublisher } from '../../src/broker/deleted-topics.ts';
import { MetadataDelta } from '../../src/metadata/delta.ts';
import { EMPTY_IMAGE } from '../../src/metadata/image.ts';
import { deltaBetween } from '../../src/metadata/loader.ts';
import { BrokerHarness, removeTopic, topicId } from './harness.ts';

let broker: BrokerHarness;

beforeEach(async () => {
  broker = (await BrokerHarness.start()).withTopics({ t: {} });
});

afterEach(() => broker.remove());

it('takes only a replayed record as the proof of a deletion, until the topic id returns', () => {
  const { image, logs } = broker;
  const isDeletedAfter = (delta: MetadataDelta) => {
    const manifest = { logBytes: 0, fromSnapshot: delta.isInferred, endOfBatch: true };
    deletedTopicsPublisher(logs.strays).onMetadataUpdate(delta, image, manifest);
    return logs.strays.isDeleted(topicId(0));
  };
  const replayed = new MetadataDelta(image);
  replayed.replay(removeTopic(topicId(0)));
  expect(isDeletedAfter(deltaBetween(image, EMPTY_IMAGE))).toBe(false);
  expect(isDeletedAfter(replayed)).toBe(true);
  expect(isDeletedAfter(deltaBetween(EMPTY_IMAGE, image))).toBe(false);
});
