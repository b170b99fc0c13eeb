/** A share group member that uses the real consumer and records its requests to the leaders. */

import type { Seeded } from '../../../src/base/seeded.ts';
import type { CallOptions, ClusterClient } from '../../../src/client/cluster/cluster-client.ts';
import type { AcknowledgeType } from '../../../src/client/share-consumer/acknowledgements.ts';
import type { ShareRecord } from '../../../src/client/share-consumer/record.ts';
import { ShareConsumer } from '../../../src/client/share-consumer/share-consumer.ts';
import type { Api } from '../../../src/network/api.ts';
import {
  type ShareAcknowledgeResponse,
  shareAcknowledgeRequest,
} from '../../../src/protocol/messages/share-acknowledge.ts';
import {
  type ShareFetchRequest,
  type ShareFetchResponse,
  shareFetchRequest,
} from '../../../src/protocol/messages/share-fetch.ts';
import { pause } from '../../../src/runtime/scheduling/deadline.ts';
import type { SimProcess } from '../../support/sim/sim-process.ts';
import { clusterClient } from '../client.ts';
import type { PartitionOutcome, ShareLedger } from './share-ledger.ts';

export const SHARED = 'shared';
export const SHARE_GROUP = 'sharers';
/** The prefix of records that explicitly acknowledging members never finish. */
export const POISON = 'poison';
/** The possible maximum processing times of a member. */
const PAUSES_MS = [0, 100, 1_000];
/** Processing occasionally takes this many times as long, so that locks expire. */
const LONG = 5;

export interface SharerOptions {
  readonly process: SimProcess;
  readonly bootstrapServers: string;
  readonly ledger: ShareLedger;
  /** Once true, the member processes the remaining records without pauses. */
  readonly isHurried: () => boolean;
}

export class Sharer {
  readonly #options: SharerOptions;
  readonly #random: Seeded;
  readonly #consumer: ShareConsumer;

  constructor(options: SharerOptions, name: string) {
    const { process, bootstrapServers, ledger } = options;
    const random = process.random.fork('sharer');
    this.#options = options;
    this.#random = random;
    const cluster = clusterClient({ runtime: process.runtime, random, bootstrapServers }, name);
    this.#consumer = new ShareConsumer(noted(cluster, name, ledger), {
      groupId: SHARE_GROUP,
      acknowledgement: random.pick(['implicit', 'explicit', 'explicit']),
      acquireMode: random.pick(['batch_optimized', 'record_limit']),
      maxPollRecords: random.pick([5, 50, 500]),
      fetchMaxWaitMs: random.pick([200, 500]),
    });
  }

  /** Reads until `isOver`, and then leaves the group. */
  async run(isOver: () => boolean): Promise<void> {
    const { process, ledger, isHurried } = this.#options;
    const random = this.#random;
    const pauseMs = random.pick(PAUSES_MS);
    this.#consumer.subscribe([SHARED]);
    while (!isOver()) {
      const records = await this.#poll();
      if (records.length === 0) continue;
      for (const { partition, offset, value } of records) ledger.read(partition, offset, String(value));
      if (!isHurried()) await pause(process.runtime, random.float() * pauseMs * (random.chance(0.1) ? LONG : 1));
      if (this.#consumer.settings.acknowledgement === 'explicit')
        for (const one of records) this.#consumer.acknowledge(one, this.#outcomeOf(String(one.value)));
      if (random.chance(0.3)) await this.#consumer.commit();
    }
    await this.#consumer.close({ timeoutMs: 1_000 });
  }

  async #poll(): Promise<ShareRecord[]> {
    const { runtime, world } = this.#options.process;
    try {
      return await this.#consumer.poll(500);
    } catch (error) {
      world.say(this.#options.process, () => `poll: ${String(error)}`);
      await pause(runtime, 100);
      return [];
    }
  }

  #outcomeOf(value: string): AcknowledgeType {
    if (value.startsWith(POISON)) return 'release';
    if (this.#options.isHurried()) return 'accept';
    if (this.#random.chance(0.1)) return 'release';
    if (this.#random.chance(0.05)) return 'renew';
    return this.#random.chance(0.03) ? 'reject' : 'accept';
  }
}

/** Wraps the client so that the ledger sees its share fetches and acknowledgements. */
function noted(cluster: ClusterClient, member: string, ledger: ShareLedger): ClusterClient {
  const call = cluster.call.bind(cluster);
  cluster.call = async <In, Out>(which: Api<In, Out>, value: In, options: CallOptions = {}): Promise<Out> => {
    const { apiKey } = which.request;
    const isFetch = apiKey === shareFetchRequest.apiKey;
    if (!isFetch && apiKey !== shareAcknowledgeRequest.apiKey) return call(which, value, options);
    const { shareSessionEpoch: epoch, topics } = value as unknown as ShareFetchRequest;
    const batches = topics
      .flatMap(({ partitions }) => partitions)
      .flatMap(({ partitionIndex: partition, acknowledgementBatches }) =>
        acknowledgementBatches.map((batch) => ({ ...batch, partition })),
      );
    const question = ledger.asks({ member, node: options.node as number, epoch, isFetch, batches });
    let response: Out;
    try {
      response = await call(which, value, options);
    } catch (error) {
      ledger.unanswered(question);
      throw error;
    }
    const { errorCode, responses } = response as unknown as ShareFetchResponse | ShareAcknowledgeResponse;
    ledger.answered(
      question,
      errorCode,
      responses.flatMap(({ partitions }) => partitions.map(outcomeOf)),
    );
    return response;
  };
  return cluster;
}

type Answered =
  | ShareFetchResponse['responses'][number]['partitions'][number]
  | ShareAcknowledgeResponse['responses'][number]['partitions'][number];

function outcomeOf(answered: Answered): PartitionOutcome {
  const { partitionIndex: partition, errorCode } = answered;
  if (!('acquiredRecords' in answered)) return { partition, acknowledgeCode: errorCode };
  const { acquiredRecords, acknowledgeErrorCode: acknowledgeCode } = answered;
  return { partition, acknowledgeCode, acquiredRecords };
}
