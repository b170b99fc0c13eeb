/**
 * Hashes the topics that a group subscribes to: their ids, names, partitions and racks. When the hash changes, the
 * group needs a new assignment. It matches Kafka's hash, so a group that moves to or from a Kafka broker keeps its
 * assignment.
 */
import { finishSteps, type PureSteps } from '../../../base/steps.ts';
import { uuidToBytes } from '../../../base/uuid.ts';
import { xxh3 } from '../../../base/xxh3.ts';
import type { MetadataImage, TopicImage } from '../../../metadata/image.ts';

/** The layout version, which is the first byte hashed. */
const LAYOUT = 0;
/** Cached by topic image, because any change to a topic creates a new image. */
const HASHES = new WeakMap<TopicImage, bigint>();

export function metadataHash(image: MetadataImage, topicNames: Iterable<string>): bigint {
  return finishSteps(metadataHashInSteps(image, topicNames));
}

export function* metadataHashInSteps(image: MetadataImage, topicNames: Iterable<string>): PureSteps<bigint> {
  const topics = [...new Set(topicNames)]
    .map((name) => image.topics.byName(name))
    .filter((topic) => topic !== undefined)
    .sort((a, b) => (a.name < b.name ? -1 : 1));
  if (topics.length === 0) return 0n;
  const bytes = Buffer.allocUnsafe(8 * topics.length);
  let end = 0;
  for (const topic of topics) {
    end = bytes.writeBigUInt64LE(hashOf(image, topic), end);
    yield;
  }
  return BigInt.asIntN(64, xxh3(bytes));
}

function hashOf(image: MetadataImage, topic: TopicImage): bigint {
  const known = HASHES.get(topic);
  if (known !== undefined) return known;
  const id = Buffer.allocUnsafe(16);
  uuidToBytes(topic.id, id);
  id.subarray(0, 8).reverse();
  id.subarray(8).reverse();
  const parts = [Buffer.from([LAYOUT]), id, ...text(topic.name), int(topic.partitions.length)];
  for (const { partitionId, replicas } of topic.partitions) {
    parts.push(int(partitionId));
    const racks = replicas.map((broker) => image.brokers.get(broker)?.rack).filter((rack) => rack != null);
    for (const rack of racks.sort()) parts.push(int(rack.length), ...text(rack));
  }
  const hash = xxh3(Buffer.concat(parts));
  HASHES.set(topic, hash);
  return hash;
}

function text(value: string): Buffer[] {
  return [Buffer.from(value, 'utf16le'), int(value.length)];
}

function int(value: number): Buffer {
  const bytes = Buffer.allocUnsafe(4);
  bytes.writeInt32LE(value);
  return bytes;
}
