/**
 * Producers send within the same event loop turns while disks fail, leaders change, logs move and connections close.
 * Every request must get a response, and the responses must match the log.
 */
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { Seeded } from '../../../src/base/seeded.ts';
import { ClientQuotas } from '../../../src/network/quotas/client-quotas.ts';
import { RequestThrottle } from '../../../src/network/quotas/request-throttle.ts';
import { handlerTable } from '../../../src/network/server/handler.ts';
import { RequestServer } from '../../../src/network/server/request-server.ts';
import { RecordBatch } from '../../../src/protocol/batch/batch.ts';
import { readRecords } from '../../../src/protocol/batch/record.ts';
import { decodeResponseFrame, encodeRequestFrame } from '../../../src/protocol/frames.ts';
import { produceRequest, produceResponse } from '../../../src/protocol/messages/produce.ts';
import type { UnifiedLog } from '../../../src/storage/log/unified-log.ts';
import { FaultyFiles } from '../../storage/faulty-files.ts';
import { type MemoryClient, MemorySockets } from '../../support/memory-sockets.ts';
import { BrokerHarness, configRecord, partitionChange, records, topicId, turn } from '../harness.ts';

const SEED = process.env['KTS_TEST_SEED'] ?? '1';
const TOPICS = ['plain', 'small', 'stamped'] as const;
const PORT = 9092;
const ROUNDS = 50;
const WINDOWS = { samples: 11, windowMs: 1000 };

interface Sent {
  readonly topic: string;
  readonly text: string;
  readonly acks: number;
  answer?: { readonly errorCode: number; readonly baseOffset: number };
}

class Producer {
  readonly link: MemoryClient;
  readonly sent: Sent[] = [];
  id: number;
  readonly sequences = new Map<string, number>();

  constructor(link: MemoryClient, id: number) {
    this.link = link;
    this.id = id;
  }

  /** The batch for the topic under test is followed by one for each of `widePartitions`. */
  frame(sent: Sent, bytes: Buffer, widePartitions = 0): Buffer {
    const correlationId = this.sent.push(sent) - 1;
    const topicData = [{ name: sent.topic, partitionData: [{ index: 0, records: bytes }] }];
    for (let index = 0; index < widePartitions; index++)
      topicData.push({ name: 'wide', partitionData: [{ index, records: records({}, 'w') }] });
    const request = { acks: sent.acks, timeoutMs: 1000, topicData };
    return encodeRequestFrame(produceRequest, 9, { correlationId, clientId: 'p' }, request);
  }
}

async function serve({ time, logger, table }: BrokerHarness, sockets: MemorySockets, quotas: ClientQuotas) {
  const server = new RequestServer({
    runtime: { clock: time, timers: time, sockets },
    logger,
    socketRequestMaxBytes: 1_000_000,
    features: () => ({ supported: [], finalizedEpoch: 0, finalized: [] }),
    throttle: new RequestThrottle(quotas, time),
    onBug: (failure) => {
      throw failure;
    },
  });
  await server.listen({ name: 'PLAINTEXT', host: '', port: PORT, table: handlerTable([...table.values()]) });
}

class Storm {
  readonly #random: Seeded;
  readonly #files = new FaultyFiles();
  readonly #sockets = new MemorySockets();
  readonly #everybody: Producer[] = [];
  #broker!: BrokerHarness;
  #producers: Producer[] = [];
  #logs = new Map<string, UnifiedLog>();
  #serial = 0;

  constructor(seed: string) {
    this.#random = new Seeded(seed);
  }

  async run(isThrottled: boolean, hasSlowDisks = false): Promise<void> {
    this.#broker = await BrokerHarness.start({ files: this.#files, directories: 2 });
    onTestFinished(() => this.#broker.remove());
    const { time } = this.#broker;
    this.#broker.withTopics({
      plain: {},
      small: { configs: { 'segment.bytes': '60000' } },
      stamped: { configs: { 'message.timestamp.type': 'LogAppendTime' } },
      wide: { partitions: 3 },
    });
    const quotas = new ClientQuotas({ clock: time, windows: WINDOWS, controllerWindows: WINDOWS });
    const entity = [{ entityType: 'client-id', entityName: 'p' }];
    if (isThrottled) quotas.update([{ entity, key: 'producer_byte_rate', value: 50_000 }]);
    await serve(this.#broker, this.#sockets, quotas);
    for (let round = 0; round < ROUNDS; round++) {
      this.#producers = [0, 1, 2, 3].map((i) => this.#openOr(this.#producers[i]));
      for (let left = 1 + this.#random.int(8); left > 0; left--) {
        if (hasSlowDisks) this.#changeDiskSpeed();
        this.#act(round);
      }
      time.advance(this.#random.int(4) === 0 ? 2000 : 0);
      await turn();
      this.#takeAnswers();
    }
    this.#files.heal();
    for (let i = 0; i < 100; i++) {
      for (const write of this.#files.threadedWrites) write.wait();
      time.advance(2000);
      await turn();
    }
    this.#takeAnswers();
    this.#check();
  }

  /** Switches between synchronous and threaded writes at any point, and completes some of the latter. */
  #changeDiskSpeed(): void {
    for (const { context } of this.#broker.logs.directories) {
      if (context?.disk !== undefined && this.#random.chance(0.2)) context.disk.isSlow = this.#random.chance(0.7);
    }
    for (const write of [...this.#files.threadedWrites]) if (this.#random.chance(0.4)) write.wait();
  }

  #openOr(producer: Producer | undefined): Producer {
    if (producer !== undefined && !producer.link.isClosed) return producer;
    const next = new Producer(this.#sockets.dial(PORT), ++this.#serial);
    this.#everybody.push(next);
    return next;
  }

  #act(round: number): void {
    const random = this.#random;
    const broker = this.#broker;
    const n = random.int(TOPICS.length);
    const partition = broker.replicas.get(TOPICS[n] as string, 0);
    const producer = this.#producers[random.int(4)] as Producer;
    const write = { operation: 'write', path: /\.log$/, times: 1 } as const;
    const events = [
      () => producer.link.server.destroy(),
      () => this.#files.failWith({ ...write, code: 'ENOSPC', partialBytes: random.int(3000) }),
      () => round > ROUNDS - 10 && this.#files.failWith({ ...write, path: /small-0.*\.log$/, code: 'EIO' }),
      () => broker.apply(partitionChange(topicId(n), 0, { leader: 1, isr: [1] })),
      () => {
        for (const leader of [-1, 1]) broker.apply(partitionChange(topicId(n), 0, { leader }));
      },
      () => broker.apply(configRecord(2, 'plain', 'flush.messages', random.int(2) === 0 ? '1' : null)),
      () => broker.apply(configRecord(2, 'small', 'compression.type', random.int(2) === 0 ? 'gzip' : 'producer')),
      () => partition?.log.deleteOldSegments(),
      () => {
        const other = broker.directories.find((path) => path !== partition?.log.directory) as string;
        if (partition && !broker.logs.directories.some(({ offline }) => offline)) broker.moves.begin(partition, other);
      },
      () => {
        for (const [id, index, directory] of broker.assigned.splice(0))
          broker.apply(partitionChange(id, index, { directories: [directory] }));
      },
    ];
    const event = events[random.int(40)];
    if (event === undefined) this.#send(producer);
    else event();
  }

  /** Some batches are sent twice, as after a broken connection. */
  #send(producer: Producer): void {
    const random = this.#random;
    const frames: Buffer[] = [];
    for (let left = 1 + random.int(4); left > 0; left--) {
      const topic = TOPICS[random.int(TOPICS.length)] as string;
      const text = `${++this.#serial} `.padEnd(10 + random.int(6000), 'x');
      const sequence = producer.sequences.get(topic) ?? 0;
      producer.sequences.set(topic, sequence + 1);
      const bytes = records({ producerId: producer.id, producerEpoch: 0, baseSequence: sequence }, text);
      for (let times = random.int(6) === 0 ? 2 : 1; times > 0; times--)
        frames.push(producer.frame({ topic, text, acks: random.int(3) - 1 }, bytes, random.int(4)));
    }
    producer.link.send(Buffer.concat(frames));
  }

  #takeAnswers(): void {
    for (const topic of TOPICS) {
      const log = this.#broker.replicas.get(topic, 0)?.log;
      if (log !== undefined) this.#logs.set(topic, log);
    }
    for (const producer of this.#everybody) for (const frame of producer.link.frames()) this.#take(producer, frame);
  }

  #take(producer: Producer, frame: Buffer): void {
    const { correlationId, body } = decodeResponseFrame(produceResponse, 9, frame);
    const sent = producer.sent[correlationId] as Sent;
    const answer = body.responses[0]?.partitionResponses[0] as NonNullable<Sent['answer']>;
    sent.answer = answer;
    if (answer.errorCode !== 0) {
      producer.id = ++this.#serial;
      producer.sequences.clear();
      return;
    }
    const log = this.#logs.get(sent.topic) as UnifiedLog;
    expect(log.logEndOffset).toBeGreaterThan(answer.baseOffset);
    if (sent.acks === -1) expect(log.highWatermark).toBeGreaterThan(answer.baseOffset);
  }

  #check(): void {
    const open = this.#everybody.filter(({ link }) => !link.isClosed).flatMap(({ sent }) => sent);
    expect(open.filter(({ acks, answer }) => acks !== 0 && answer === undefined)).toEqual([]);
    const all = this.#everybody.flatMap(({ sent }) => sent);
    for (const [topic, log] of this.#logs) {
      const found = offsetsByText(log);
      const ofTopic = all.filter((sent) => sent.topic === topic);
      const isThere = new Set(ofTopic.filter(({ answer }) => answer?.baseOffset !== -1).map(({ text }) => text));
      for (const { text, answer } of ofTopic) {
        if (answer?.errorCode === 0) expect(found.get(text)).toBe(answer.baseOffset);
        else if (!isThere.has(text)) expect(found.has(text)).toBe(false);
      }
    }
  }
}

/** Reads the files directly, because a log on a failed disk is not readable. */
function offsetsByText(log: UnifiedLog): ReadonlyMap<string, number> {
  const found = new Map<string, number>();
  const names = readdirSync(log.path).filter((name) => name.endsWith('.log'));
  const batches = names.sort().flatMap((name) => RecordBatch.all(readFileSync(join(log.path, name))));
  for (const batch of batches) {
    expect(batch.isIntact()).toBe(true);
    const text = String(readRecords(batch.bytes, batch.start)[0]?.value);
    expect(found.has(text)).toBe(false);
    found.set(text, batch.baseOffset);
  }
  expect(batches.at(-1)?.nextOffset ?? 0).toBe(log.logEndOffset);
  return found;
}

it('responses match the log while disks switch between fast and slow', () => new Storm(SEED).run(false, true));

it.each([
  [`${SEED}a`, false],
  [`${SEED}b`, false],
  [`${SEED}c`, true],
  [`${SEED}d`, true],
])('produce responses match the log (seed %s, with a quota: %s)', async (seed, isThrottled) => {
  await new Storm(seed).run(isThrottled);
});

it('the time of a batched write is split among its producers', async () => {
  const broker = await BrokerHarness.start();
  onTestFinished(() => broker.remove());
  broker.withTopics({ plain: {} });
  const { time } = broker;
  const quotas = new ClientQuotas({ clock: time, windows: WINDOWS, controllerWindows: WINDOWS });
  quotas.update([{ entity: [{ entityType: 'client-id', entityName: 'p' }], key: 'request_percentage', value: 1 }]);
  const sockets = new MemorySockets();
  await serve(broker, sockets, quotas);
  const [first, ...others] = [1, 2, 3].map((id) => {
    const producer = new Producer(sockets.dial(PORT), id);
    const frame = producer.frame({ topic: 'plain', text: 'a', acks: 1 }, records({}, 'a'));
    return { link: producer.link, send: () => producer.link.send(frame) };
  });
  first?.send();
  const { log } = broker.partition('plain');
  const write = log.writePending.bind(log);
  log.writePending = () => {
    time.sleep(400);
    write();
  };
  for (const { send } of others) send();
  await turn();
  expect(others.flatMap(({ link }) => link.frames())).toHaveLength(2);
  const [sensor] = quotas.request.values();
  // 400 ms over the 10.4 s that the windows now span.
  expect(sensor?.meter.perSecond(time.monotonicMs())).toBeCloseTo(40 / 10.4);
});
