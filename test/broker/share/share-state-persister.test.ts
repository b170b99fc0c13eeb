/** Broker 1's persister with coordinators on brokers 1 and 2. Remote requests and responses go through the codec. */
import { beforeEach, describe, expect, it } from 'vitest';
import type { BrokerApi } from '../../../src/broker/broker-requests.ts';
import { shareStateRows } from '../../../src/broker/handlers/share/share-state-rows.ts';
import { ShareStatePersister } from '../../../src/broker/share/share-state-persister.ts';
import type { RequestContext } from '../../../src/network/server/handler.ts';
import { decodeMessage, encodeMessage } from '../../../src/protocol/codec.ts';
import { ErrorCode } from '../../../src/protocol/error-codes.ts';
import { KafkaError } from '../../../src/protocol/kafka-error.ts';
import type { Message } from '../../../src/protocol/schema.ts';
import { Authorization } from '../../../src/security/authorizer/authorization.ts';
import { batch, change, type Harness, KEY, records, startCoordinator } from '../../coordinator/share/harness.ts';

let here: Harness;
let there: Harness;
let persister: ShareStatePersister;
/** The broker that coordinates all share partitions. */
let leader: number | undefined;
/** Whether broker 1 coordinates the group. */
let coordinates: boolean;
let missed: number;
/** The partition numbers of each request sent to broker 2. */
let sent: string[];
/** Error codes for the next requests to broker 2. */
let failures: number[];

beforeEach(async () => {
  here = await startCoordinator();
  there = await startCoordinator({ time: here.time });
  leader = 2;
  coordinates = true;
  missed = 0;
  sent = [];
  failures = [];
  const rows = shareStateRows({ coordinator: there.coordinator, authorization: new Authorization(null) });
  persister = new ShareStatePersister({
    nodeId: 1,
    clock: here.time,
    timers: here.time,
    coordinator: () => here.coordinator,
    coordinatorOf: () => leader,
    coordinates: () => coordinates,
    onMissing: () => missed++,
    requests: {
      send: async (brokerId: number, { api }: BrokerApi<unknown, unknown>, value: unknown) => {
        expect(brokerId).toBe(2);
        const request = api.request as Message;
        const response = api.response as Message;
        const { topics } = value as { topics: { partitions: { partition: number }[] }[] };
        sent.push(`${request.name} ${topics.flatMap(({ partitions }) => partitions.map((one) => one.partition))}`);
        const failure = failures.shift();
        if (failure !== undefined) throw new KafkaError(failure, 'failed by the test');
        const row = rows.find(({ apiKey }) => apiKey === request.apiKey);
        const version = row?.maxVersion ?? 0;
        const decoded = decodeMessage(request, version, encodeMessage(request, version, value as never));
        const reply = await row?.handle(decoded as never, { apiVersion: version } as RequestContext);
        return decodeMessage(response, version, encodeMessage(response, version, reply as never));
      },
    } as never,
  });
});

describe.each([1, 2])('with the coordinator on broker %i', (broker) => {
  it('persists share partition state', async () => {
    leader = broker;
    await persister.initialize(KEY, { stateEpoch: 1, startOffset: 5 });
    const stateBatches = [batch(6, 9, 2, 4)];
    await persister.write(KEY, change({ stateEpoch: 1, startOffset: 6, deliveryCompleteCount: 4, stateBatches }));
    expect(await persister.read(KEY, 3)).toMatchObject({ stateEpoch: 1, startOffset: 6, stateBatches });
    const summary = { stateEpoch: 1, leaderEpoch: 3, startOffset: 6, deliveryCompleteCount: 4 };
    expect(await persister.summarize(KEY, 3)).toMatchObject(summary);
    await expect(persister.read(KEY, 2)).rejects.toMatchObject({ code: ErrorCode.FENCED_LEADER_EPOCH });
    await persister.delete(KEY);
    await expect(persister.read(KEY, 3)).rejects.toMatchObject({
      code: ErrorCode.INVALID_REQUEST,
      message: 'Read operation on uninitialized share partition not allowed.',
    });
  });
});

describe('the persister', () => {
  const keys = [0, 1, 2].map((partition) => ({ ...KEY, partition }));
  const initial = { stateEpoch: 0, startOffset: 0 };

  it('batches the partitions of one turn, and sends later ones in the next request', async () => {
    const first = keys.slice(0, 2).map((key) => persister.initialize(key, initial));
    await null;
    await null;
    const second = persister.initialize(keys[2] as typeof KEY, initial);
    await Promise.all([...first, second]);
    expect(sent).toEqual(['InitializeShareGroupStateRequest 0,1', 'InitializeShareGroupStateRequest 2']);
  });

  it('retries while the coordinator moves', async () => {
    leader = undefined;
    const initialized = persister.initialize(KEY, initial);
    await here.time.advance(100);
    expect(missed).toBeGreaterThan(0);
    failures = [ErrorCode.NETWORK_EXCEPTION];
    leader = 2;
    await here.time.advance(1000);
    leader = 1;
    await here.time.advance(1000);
    await initialized;
    expect(records(there)).toHaveLength(1);
  });

  it('stops initializing state once another broker coordinates the group', async () => {
    failures = [ErrorCode.NETWORK_EXCEPTION];
    const rejected = expect(persister.initialize(KEY, initial)).rejects.toMatchObject({
      code: ErrorCode.NOT_COORDINATOR,
    });
    coordinates = false;
    await here.time.advance(1000);
    await rejected;
    expect(records(there)).toHaveLength(0);
  });

  it('gives up after 30 seconds, or immediately on shutdown', async () => {
    leader = undefined;
    const rejected = expect(persister.read(KEY, 0)).rejects.toMatchObject({
      code: ErrorCode.COORDINATOR_NOT_AVAILABLE,
    });
    await here.time.advance(30_000);
    await rejected;
    persister.close();
    await expect(persister.read(KEY, 0)).rejects.toMatchObject({ code: ErrorCode.COORDINATOR_NOT_AVAILABLE });
  });
});
