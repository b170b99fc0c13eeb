import { beforeEach, describe, expect, it } from 'vitest';
import { StreamsTopicCreation } from '../../../src/broker/topics/streams-topic-creation.ts';
import type { RequestContext } from '../../../src/network/server/handler.ts';
import { ErrorCode } from '../../../src/protocol/error-codes.ts';
import { KafkaError } from '../../../src/protocol/kafka-error.ts';
import { settled } from '../../coordinator/group/harness.ts';
import { LineLogger } from '../../storage/support.ts';
import { ManualTime } from '../../support/manual-time.ts';

const RETRY_MS = 1000;
const ALICE = { principal: { type: 'User', name: 'alice' }, correlationId: 1, clientId: 'c' } as RequestContext;

interface Asked {
  readonly names: string[];
  readonly answer: PromiseWithResolvers<number>;
}

const time = new ManualTime();
let asked: Asked[];
/** The principals whose requests were forwarded. */
let forwarded: string[];
let creation: StreamsTopicCreation;

beforeEach(() => {
  asked = [];
  forwarded = [];
  const send = async (
    _request: unknown,
    _response: unknown,
    _version: number,
    value: { topics: { name: string }[] },
  ) => {
    const names = value.topics.map(({ name }) => name);
    const answer: Asked['answer'] = Promise.withResolvers();
    asked.push({ names, answer });
    const errorCode = await answer.promise;
    if (errorCode === ErrorCode.NOT_CONTROLLER) throw new KafkaError(errorCode, 'nobody there');
    if (errorCode === ErrorCode.UNKNOWN_SERVER_ERROR) throw new TypeError('a mistake');
    return { topics: names.map((name) => ({ name, errorCode, errorMessage: null })) };
  };
  const forward = async ({ principal }: RequestContext) => {
    forwarded.push(principal.name);
    const errorCode = ErrorCode.TOPIC_AUTHORIZATION_FAILED;
    return { topics: [{ name: 'a', errorCode, errorMessage: 'Authorization failed.' }] };
  };
  creation = new StreamsTopicCreation({
    channel: { send, forward } as never,
    clock: time,
    retryMs: () => RETRY_MS,
    logger: new LineLogger(),
  });
});

function create(names: string[], client: RequestContext | null = null): [string, string][] {
  const topics = names.map((name) => ({ name, numPartitions: 1, replicationFactor: 1, assignments: [], configs: [] }));
  return [...creation.create(topics, client)];
}

async function answer(n: number, errorCode: number): Promise<void> {
  asked[n]?.answer.resolve(errorCode);
  await settled();
}

describe('an internal topic', () => {
  it('is requested once while creation is pending', async () => {
    create(['a']);
    create(['a', 'b']);
    expect(asked.map(({ names }) => names)).toEqual([['a'], ['b']]);
    await answer(0, ErrorCode.NONE);
    expect(create(['a'])).toEqual([]);
    expect(asked).toHaveLength(3);
  });

  it.each([
    [ErrorCode.INVALID_REPLICATION_FACTOR, 'INVALID_REPLICATION_FACTOR'],
    [ErrorCode.NOT_CONTROLLER, 'nobody there'],
    [ErrorCode.UNKNOWN_SERVER_ERROR, 'UNKNOWN_SERVER_ERROR'],
  ])('is retried later after error %i, which heartbeats report', async (error, reason) => {
    create(['a']);
    await answer(0, error);
    expect(create(['a'])).toEqual([['a', reason]]);
    time.advance(RETRY_MS - 1);
    expect(create(['a'])).toEqual([['a', reason]]);
    expect(asked).toHaveLength(1);
    time.advance(1);
    expect(create(['a'])).toEqual([]);
    expect(asked).toHaveLength(2);
  });

  it('counts as created if another client just created it', async () => {
    create(['a']);
    await answer(0, ErrorCode.TOPIC_ALREADY_EXISTS);
    expect(create(['a'])).toEqual([]);
  });

  it("is created as the client's principal", async () => {
    create(['a'], ALICE);
    await settled();
    expect([forwarded, asked]).toEqual([['alice'], []]);
    expect(create(['a'], ALICE)).toEqual([['a', 'Authorization failed.']]);
  });
});
