/** A share group: Kafka's performance tool as its only member, which acknowledges what it gets. */
import { javaArguments, run } from '../harness/programs.ts';
import { COST } from '../harness/rows.ts';
import type { SharedLoad } from '../harness/session.ts';
import { filled, OF_1_KB } from './fetch.ts';

const RECORDS_PER_SECOND = 4;
const RECORDS = 5;
let groups = 0;

export const shareConsume: SharedLoad = {
  rows: [
    {
      key: 'share-consume',
      title: 'share-consumer-perf-test, 1 KB, records/s',
      better: 'more',
      ratio: 'times',
      digits: 0,
      must: { ratio: 1 },
      aim: { ratio: 1.5 },
    },
    { key: 'share-consume-cpu', title: '  broker CPU seconds', ...COST },
  ],
  run: async (broker, session) => {
    const records = await filled(broker, session, OF_1_KB);
    const group = `share-${groups++}`;
    await broker.configure('group', group, { 'share.auto.offset.reset': 'earliest' });
    const where = ['--bootstrap-server', broker.bootstrap, '--topic', OF_1_KB.topic, '--group', group];
    const words = [...where, '--num-records', `${records}`, '--timeout', '120000', '--hide-header'];
    const before = broker.cpuSeconds();
    const { stdout } = await run('java', javaArguments(session.kafkaJars, 'share-consumer-perf-test', words));
    const last = stdout.trim().split('\n').at(-1) ?? '';
    const fields = last.split(',').map(Number);
    if (!((fields[RECORDS] ?? 0) >= records)) throw new Error(`share-consumer-perf-test printed: ${last}`);
    return {
      'share-consume': fields[RECORDS_PER_SECOND] as number,
      'share-consume-cpu': broker.cpuSeconds() - before,
    };
  },
};
