import { beforeEach, describe, expect, it, vi } from 'vitest';
import { AutoTopicCreation } from '../../../src/broker/topics/auto-topic-creation.ts';
import { BrokerConfig } from '../../../src/config/broker-config.ts';
import type { MetadataDelta } from '../../../src/metadata/delta.ts';
import type { RequestContext } from '../../../src/network/server/handler.ts';
import { ErrorCode } from '../../../src/protocol/error-codes.ts';
import { KafkaError } from '../../../src/protocol/kafka-error.ts';
import { NODE } from '../../config/node-properties.ts';
import { LineLogger } from '../../storage/support.ts';
import { ManualTime } from '../../support/manual-time.ts';

interface Asked {
  readonly topic: { readonly name: string; readonly numPartitions: number; readonly configs: readonly object[] };
  readonly answer: PromiseWithResolvers<{ errorCode: number; errorMessage: string | null } | null>;
}

const logger = new LineLogger();
const time = new ManualTime();
const given = new Map<string, string>();
let asked: Asked[];
/** The principals whose requests were forwarded. */
const forwarded: string[] = [];
let creation: AutoTopicCreation;

beforeEach(() => {
  asked = [];
  logger.lines.length = 0;
  given.clear();
  const send = (_request: unknown, _response: unknown, _version: number, value: unknown) => {
    const answer: Asked['answer'] = Promise.withResolvers();
    asked.push({ topic: (value as { topics: Asked['topic'][] }).topics[0] as Asked['topic'], answer });
    return answer.promise.then((result) => {
      if (result === null) throw new KafkaError(ErrorCode.NOT_CONTROLLER, 'nobody there');
      return { topics: [result] };
    });
  };
  const forward = async ({ principal }: RequestContext) => {
    forwarded.push(principal.name);
    return { topics: [{ errorCode: ErrorCode.TOPIC_AUTHORIZATION_FAILED, errorMessage: 'Authorization failed.' }] };
  };
  creation = new AutoTopicCreation({
    channel: { send, forward } as never,
    timers: time,
    config: () => BrokerConfig.from(new Map([...NODE, ...given])),
    logger,
  });
});

const answer = (n: number, errorCode: number, errorMessage: string | null = null) =>
  asked[n]?.answer.resolve({ errorCode, errorMessage });

describe('an automatically created topic', () => {
  it('is requested in a later turn if many precede it, without waiting for them', async () => {
    const names = Array.from({ length: 40 }, (_, i) => `t${i}`);
    using soon = vi.spyOn(time, 'soon').mockImplementation(() => {});
    void creation.create(names);
    for (const count of [16, 32, 40]) {
      await new Promise(setImmediate);
      expect(asked.map(({ topic }) => topic.name)).toEqual(names.slice(0, count));
      soon.mock.lastCall?.[0]();
    }
  });

  it('is requested once for concurrent clients, and again after a failure', async () => {
    const both = [creation.create(['a', 'b']), creation.create(['a'])];
    expect(asked.map(({ topic }) => topic.name)).toEqual(['a', 'b']);
    answer(0, ErrorCode.NONE);
    answer(1, ErrorCode.INVALID_REPLICATION_FACTOR, 'too few brokers');
    expect(await Promise.all(both)).toEqual([
      new Map([
        ['a', ErrorCode.NONE],
        ['b', ErrorCode.INVALID_REPLICATION_FACTOR],
      ]),
      new Map([['a', ErrorCode.NONE]]),
    ]);
    void creation.create(['b']);
    expect(asked).toHaveLength(3);
  });

  it("is requested as the client's principal when a context is given", async () => {
    const client = { principal: { type: 'User', name: 'alice' }, correlationId: 1, clientId: 'c' } as RequestContext;
    expect((await creation.create(['a'], client)).get('a')).toBe(ErrorCode.TOPIC_AUTHORIZATION_FAILED);
    expect([forwarded, asked]).toEqual([['alice'], []]);
  });

  it('stays unknown while the client exceeds its controller mutation quota', async () => {
    const created = creation.create(['a']);
    answer(0, ErrorCode.THROTTLING_QUOTA_EXCEEDED, 'The throttling quota has been exceeded.');
    expect((await created).get('a')).toBe(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION);
  });

  it('counts as created if another client just created it', async () => {
    const created = creation.create(['a']);
    answer(0, ErrorCode.TOPIC_ALREADY_EXISTS);
    expect((await created).get('a')).toBe(ErrorCode.NONE);
  });

  it('is unknown on the first request after its deletion and exists on the next', async () => {
    const deletedTopics = new Map([['id', { name: 'a' }]]);
    creation.onMetadataUpdate({ deletedTopics } as unknown as MetadataDelta);
    const first = creation.create(['a', 'b']);
    answer(1, ErrorCode.NONE);
    expect(await first).toEqual(
      new Map([
        ['a', ErrorCode.UNKNOWN_TOPIC_OR_PARTITION],
        ['b', ErrorCode.NONE],
      ]),
    );
    const next = creation.create(['a']);
    answer(0, ErrorCode.NONE);
    expect((await next).get('a')).toBe(ErrorCode.NONE);
    expect(asked.map(({ topic }) => topic.name)).toEqual(['a', 'b']);
  });

  it('stays unknown while there is no controller', async () => {
    const created = creation.create(['a']);
    asked[0]?.answer.resolve(null);
    expect((await created).get('a')).toBe(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION);
  });

  it('is reported unknown after half a second if creation is still pending', async () => {
    const created = creation.create(['slow', 'quick']);
    const quick = creation.create(['quick']);
    answer(1, ErrorCode.NONE);
    await quick;
    time.advance(499);
    expect(await Promise.race([created, 'waits'])).toBe('waits');
    time.advance(1);
    expect(await created).toEqual(
      new Map([
        ['slow', ErrorCode.UNKNOWN_TOPIC_OR_PARTITION],
        ['quick', ErrorCode.NONE],
      ]),
    );
    const again = creation.create(['slow']);
    expect(asked).toHaveLength(2);
    answer(0, ErrorCode.NONE);
    expect((await again).get('slow')).toBe(ErrorCode.NONE);
    expect(time.timerCount).toBe(0);
  });

  it("uses the broker's partition and replica defaults if set, otherwise the controller's", () => {
    void creation.create(['a']);
    given.set('num.partitions', '7').set('default.replication.factor', '2');
    void creation.create(['b']);
    expect(asked.map(({ topic }) => topic)).toEqual([
      { name: 'a', numPartitions: -1, replicationFactor: -1, assignments: [], configs: [] },
      { name: 'b', numPartitions: 7, replicationFactor: 2, assignments: [], configs: [] },
    ]);
  });

  it.each([
    [
      '__consumer_offsets',
      { 'compression.type': 'producer', 'cleanup.policy': 'compact', 'segment.bytes': '104857600' },
    ],
    [
      '__transaction_state',
      {
        'unclean.leader.election.enable': 'false',
        'compression.type': 'uncompressed',
        'cleanup.policy': 'compact',
        'min.insync.replicas': '2',
        'segment.bytes': '104857600',
      },
    ],
    [
      '__share_group_state',
      {
        'cleanup.policy': 'delete',
        'compression.type': 'producer',
        'segment.bytes': '104857600',
        'min.insync.replicas': '2',
        'retention.ms': '-1',
      },
    ],
  ])('gets the settings that its coordinator needs: %s', (name, configs) => {
    void creation.create([name]);
    expect(asked[0]?.topic).toEqual({
      name,
      numPartitions: 50,
      replicationFactor: 3,
      assignments: [],
      configs: Object.entries(configs).map(([key, value]) => ({ name: key, value })),
    });
  });
});

describe('a topic that cannot be created', () => {
  it('is logged once, with a hint for the offsets topic', async () => {
    for (let i = 0; i < 3; i++) {
      const created = creation.create(['__consumer_offsets']);
      answer(i, ErrorCode.INVALID_REPLICATION_FACTOR, 'replication factor: 3');
      await created;
    }
    expect(logger.lines).toEqual([
      expect.stringMatching(
        /^ERROR Topic __consumer_offsets could not be created: INVALID_REPLICATION_FACTOR: .*offsets\.topic\.replication\.factor=1/,
      ),
    ]);
  });

  it('is not logged if its name is invalid', async () => {
    const created = creation.create(['a\nFATAL all is lost']);
    answer(0, ErrorCode.INVALID_TOPIC_EXCEPTION, 'Topic name is invalid');
    expect((await created).get('a\nFATAL all is lost')).toBe(ErrorCode.INVALID_TOPIC_EXCEPTION);
    expect(logger.lines).toEqual([]);
  });
});
