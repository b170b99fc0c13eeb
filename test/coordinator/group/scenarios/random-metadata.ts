/** The topics of a random scenario. They grow, are deleted and are recreated with new ids, on brokers in three racks. */

import type { Seeded } from '../../../../src/base/seeded.ts';
import type { Uuid } from '../../../../src/base/uuid.ts';
import { uuidFromBytes } from '../../../../src/base/uuid.ts';
import { encodeRecord, type MetadataRecord, metadataRecord } from '../../../../src/metadata/records.ts';

const NAMES = ['t', 'u', 'v'];
const MOST_PARTITIONS = 7;
const GROUP = 32;
const BROKERS = [1, 2, 3];

export class RandomMetadata {
  readonly #random: Seeded;
  readonly topics = new Map<string, { readonly id: Uuid; partitions: number }>();

  constructor(random: Seeded) {
    this.#random = random;
  }

  /** Brokers and two topics. */
  first(): Uint8Array[] {
    const brokers = BROKERS.map((brokerId) =>
      metadataRecord('registerBroker', 3, {
        ...{ brokerId, incarnationId: this.#newId(), brokerEpoch: brokerId, endPoints: [], features: [] },
        ...{ rack: `r${brokerId}`, fenced: false, inControlledShutdown: false, logDirs: [] },
      } as never),
    );
    return [...brokers, ...this.#create('t'), ...this.#create('u')].map(encodeRecord);
  }

  /** Creates, deletes or grows one topic. */
  change(): Uint8Array[] {
    const name = this.#random.pick(NAMES);
    const topic = this.topics.get(name);
    if (topic === undefined) return this.#create(name).map(encodeRecord);
    if (this.#random.int(2) === 0 && topic.partitions < MOST_PARTITIONS) {
      topic.partitions++;
      return [encodeRecord(this.#partition(topic.id, topic.partitions - 1))];
    }
    this.topics.delete(name);
    return [encodeRecord(metadataRecord('removeTopic', 0, { topicId: topic.id }))];
  }

  /** Sets a group config, or removes it if null. */
  configure(resourceName: string, name: string, value: string | null): Uint8Array[] {
    return [encodeRecord(metadataRecord('config', 0, { resourceType: GROUP, resourceName, name, value }))];
  }

  #create(name: string): MetadataRecord[] {
    const topic = { id: this.#newId(), partitions: 1 + this.#random.int(MOST_PARTITIONS - 1) };
    this.topics.set(name, topic);
    const partitions = Array.from({ length: topic.partitions }, (_, i) => this.#partition(topic.id, i));
    return [metadataRecord('topic', 0, { name, topicId: topic.id }), ...partitions];
  }

  #partition(topicId: Uuid, partitionId: number): MetadataRecord {
    const leader = this.#random.pick(BROKERS);
    return metadataRecord('partition', 1, {
      ...{ partitionId, topicId, replicas: [leader], isr: [leader], removingReplicas: [], addingReplicas: [], leader },
      ...{
        leaderRecoveryState: 0,
        leaderEpoch: 0,
        partitionEpoch: 0,
        directories: [uuidFromBytes(Buffer.alloc(16, 7))],
      },
    } as never);
  }

  #newId(): Uuid {
    return uuidFromBytes(Buffer.from([1 + this.#random.int(100), ...this.#random.bytes(15)]));
  }
}
