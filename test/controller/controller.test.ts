import { describe, expect, it } from 'vitest';
import { MetadataLoader } from '../../src/metadata/loader.ts';
import { encodeRecords, type MetadataRecord, metadataRecord } from '../../src/metadata/records.ts';
import { ErrorCode } from '../../src/protocol/error-codes.ts';
import { KafkaError } from '../../src/protocol/kafka-error.ts';
import { ManualTime } from '../support/manual-time.ts';
import { codeOf, Harness, settle } from './harness.ts';

const config = (value: string) => metadataRecord('config', 0, { resourceType: 4, resourceName: '', name: 'x', value });
const write = (harness: Harness, value: string) =>
  harness.controller.submit('write', () => ({ records: [config(value)], response: value }));
const valueIn = (image: Harness['controller']['image']) => image.configs.get('4:')?.get('x');

describe('activation on an empty log', () => {
  it('writes the bootstrap records in a transaction with the min.insync.replicas that ELR needs, like Kafka', async () => {
    const harness = new Harness();
    harness.controller.start();
    await settle();
    expect(harness.raft.log.length).toBe(1);
    expect(harness.take()).toEqual([
      'BeginTransaction{name:"Bootstrap records"}',
      'FeatureLevel{name:"metadata.version", featureLevel:33}',
      'FeatureLevel{name:"eligible.leader.replicas.version", featureLevel:1}',
      'FeatureLevel{name:"group.version", featureLevel:1}',
      'FeatureLevel{name:"share.version", featureLevel:2}',
      'FeatureLevel{name:"streams.version", featureLevel:1}',
      'FeatureLevel{name:"transaction.version", featureLevel:2}',
      'Config{resourceType:4, resourceName:"", name:"min.insync.replicas", value:"1"}',
      'EndTransaction{}',
    ]);
    expect(harness.controller.committedImage.features.get('metadata.version')).toBe(33);
  });

  it('omits the transaction and min.insync.replicas at older feature levels', async () => {
    const harness = new Harness({
      levels: {
        'metadata.version': 12,
        'eligible.leader.replicas.version': 0,
        'group.version': 0,
        'share.version': 0,
        'streams.version': 0,
        'transaction.version': 0,
      },
    });
    harness.controller.start();
    await settle();
    expect(harness.take()).toEqual(['FeatureLevel{name:"metadata.version", featureLevel:12}']);
  });
});

describe('start-up beside the loader', () => {
  /** Delivers the batches to the loader and then to the controller, as Raft does. */
  function caughtUp(...batches: MetadataRecord[][]) {
    const time = new ManualTime();
    const loader = new MetadataLoader(() => {}, { clock: time, timers: time });
    const { controller } = new Harness({ loader });
    const deliver = (listener: Pick<MetadataLoader, 'onCommit'>, baseOffset: number, all: MetadataRecord[][]) => {
      let next = baseOffset;
      for (const records of all) {
        const offsets = { baseOffset: next, lastOffset: next + records.length - 1 };
        listener.onCommit({
          ...offsets,
          epoch: 1,
          appendTimestampMs: 1,
          sizeInBytes: 1,
          values: encodeRecords(records),
        });
        next += records.length;
      }
    };
    for (const listener of [loader, controller]) deliver(listener, 0, batches);
    const commit = (...records: MetadataRecord[]) => deliver(controller, batches.flat().length, [records]);
    return { loader, controller, commit };
  }

  it("begins with the loader's image and replays later batches itself", () => {
    const { loader, controller, commit } = caughtUp([config('a')], [config('b')]);
    expect(controller.image).toBe(loader.image);
    commit(config('c'));
    expect(valueIn(controller.image)).toBe('c');
  });

  it('replays the log itself if it ends within a transaction', () => {
    const begin = metadataRecord('beginTransaction', 0, { name: 'x' });
    const { controller, commit } = caughtUp([config('a')], [config('b'), begin, config('c')]);
    expect(valueIn(controller.image)).toBe('b');
    commit(metadataRecord('endTransaction', 0, {}));
    expect(valueIn(controller.image)).toBe('c');
  });
});

describe('an operation', () => {
  it('is immediately visible to the next one and completes when committed', async () => {
    const harness = await Harness.started();
    harness.raft.autoCommit = false;
    const responses: string[] = [];
    void write(harness, 'a').then((reply) => responses.push(reply));
    void write(harness, 'b').then((reply) => responses.push(reply));
    await settle();
    expect(responses).toEqual([]);
    expect(valueIn(harness.controller.image)).toBe('b');
    expect(valueIn(harness.controller.committedImage)).toBeUndefined();
    harness.raft.commit();
    await settle();
    expect(responses).toEqual(['a', 'b']);
    expect(valueIn(harness.controller.committedImage)).toBe('b');
  });

  it('that writes nothing completes after the state that it read is committed', async () => {
    const harness = await Harness.started();
    harness.raft.autoCommit = false;
    const order: string[] = [];
    void write(harness, 'a').then(() => order.push('write'));
    void harness.controller
      .submit('read', ({ image }) => ({ records: [], response: valueIn(image) }))
      .then((value) => order.push(`read ${value}`));
    await settle();
    expect(order).toEqual([]);
    harness.raft.commit();
    await settle();
    expect(order).toEqual(['write', 'read a']);
  });

  it('whose records fail to replay writes nothing and resigns leadership', async () => {
    const harness = await Harness.started();
    const broken = metadataRecord('removeTopic', 0, { topicId: 'JEXY6aqzQY-32P5TStzaFg' });
    const failed = harness.controller.submit('bad', () => ({ records: [config('a'), broken], response: 0 }));
    expect(await codeOf(failed)).toMatch(/^NOT_CONTROLLER/);
    expect(harness.raft.log).toEqual([]);
    expect(harness.raft.resigned).toBe(1);
    expect(valueIn(harness.controller.image)).toBeUndefined();
  });

  it('that cannot be appended reverts to the committed state, along with all pending ones', async () => {
    const harness = await Harness.started();
    await write(harness, 'committed');
    harness.raft.autoCommit = false;
    const waiting = codeOf(write(harness, 'lost'));
    harness.raft.failAppend = new Error('disk');
    const failed = codeOf(write(harness, 'never'));
    expect(await waiting).toMatch(/^NOT_CONTROLLER/);
    expect(await failed).toMatch(/^NOT_CONTROLLER/);
    expect(valueIn(harness.controller.image)).toBe('committed');
    expect(harness.controller.isActive).toBe(false);
    harness.raft.failAppend = null;
    harness.raft.autoCommit = true;
    harness.raft.lose();
    harness.raft.lead(2);
    await write(harness, 'again');
    expect(valueIn(harness.controller.committedImage)).toBe('again');
  });

  it('that exceeds one batch is rejected without resigning leadership', async () => {
    const harness = await Harness.started();
    await write(harness, 'committed');
    harness.raft.failAppend = new KafkaError(ErrorCode.RECORD_LIST_TOO_LARGE, 'too large');
    expect(await codeOf(write(harness, 'large'))).toMatch(/^RECORD_LIST_TOO_LARGE/);
    harness.raft.failAppend = null;
    expect([harness.controller.isActive, harness.raft.resigned, valueIn(harness.controller.image)]).toEqual([
      true,
      0,
      'committed',
    ]);
    await write(harness, 'again');
    expect(valueIn(harness.controller.committedImage)).toBe('again');
  });

  it("is rejected with the leader's id while another node leads", async () => {
    const harness = await Harness.started();
    harness.raft.follow(3, 2);
    expect(await codeOf(write(harness, 'a'))).toBe('NOT_CONTROLLER: The active controller appears to be node 3.');
    harness.raft.follow(-1, 3);
    expect(await codeOf(write(harness, 'a'))).toBe('NOT_CONTROLLER: No controller appears to be active.');
  });
});

describe('periodic tasks', () => {
  it('write a NoOp when nothing else was written', async () => {
    const harness = await Harness.started({ config: { metadataMaxIdleIntervalMs: 500 } });
    harness.time.advance(500);
    await settle();
    expect(harness.take()).toEqual(['NoOp{}']);
    await write(harness, 'a');
    harness.take();
    harness.time.advance(500);
    await settle();
    expect(harness.take()).toEqual([]);
    harness.time.advance(500);
    await settle();
    expect(harness.take()).toEqual(['NoOp{}']);
  });

  it('do not start in a controller that was closed before its node was elected', async () => {
    const harness = await Harness.started({ config: { metadataMaxIdleIntervalMs: 500 } });
    harness.raft.follow(2, 2);
    harness.controller.close();
    harness.raft.lead(3);
    expect([harness.controller.isActive, harness.time.timerCount]).toEqual([false, 0]);
  });

  it('stop when leadership is lost', async () => {
    const harness = await Harness.started({ config: { metadataMaxIdleIntervalMs: 500 } });
    harness.raft.follow(2, 2);
    harness.time.advance(5_000);
    expect(harness.take()).toEqual([]);
    expect(harness.time.timerCount).toBe(0);
  });
});
