/** Benchmarks the high-volume tools: the perf tests, dump-log and copy. */
import type { Broker } from '../harness/broker.ts';
import { hold, java, kts, onNewTopic, ownBroker, seconds } from '../harness/contest.ts';
import { fill } from '../harness/producing.ts';
import { run } from '../harness/programs.ts';
import type { Session } from '../harness/session.ts';

const MILLION = 1_000_000;

/** Returns the seconds per million records, from the rate that the tool prints. */
async function ofMillion(words: readonly string[], rateIn: RegExp): Promise<number> {
  const [command, ...args] = words as [string, ...string[]];
  const { stdout } = await run(command, args);
  const rate = Number(rateIn.exec(stdout.trim().split('\n').at(-1) ?? '')?.[1]);
  if (!(rate > 0)) throw new Error(`no rate in: ${stdout.slice(-300)}`);
  return MILLION / rate;
}

async function producing(session: Session, broker: Broker): Promise<void> {
  const count = String(session.count(3 * MILLION));
  const words = (topic: string) => [
    ...['--bootstrap-server', broker.bootstrap, '--topic', topic],
    ...['--num-records', count, '--record-size', '100', '--throughput', '-1'],
  ];
  const once = (line: (topic: string) => string[]) => () =>
    onNewTopic(broker, session, (topic) => ofMillion(line(topic), /([\d.]+) records\/sec/));
  await hold(session, {
    key: 'producer-perf',
    title: 'producer-perf-test, 100 B, s for a million records',
    own: once((topic) => kts('producer-perf-test', '--output', 'text', ...words(topic))),
    rivals: [
      {
        ...{ name: "Kafka's", key: 'producer-perf-java', must: 1.5 },
        run: once((topic) => java(session, 'producer-perf-test', ...words(topic))),
      },
    ],
  });
}

async function consuming(session: Session, broker: Broker, topic: string, records: number): Promise<void> {
  const words = ['--bootstrap-server', broker.bootstrap, '--topic', topic, '--num-records', String(records)];
  // The last field is the rate of fetching alone.
  const once = (line: readonly string[]) => () => ofMillion(line, /, ([\d.]+)$/);
  await hold(session, {
    key: 'consumer-perf',
    title: 'consumer-perf-test, 100 B, s for a million records',
    own: once(kts('consumer-perf-test', '--output', 'text', ...words)),
    rivals: [
      {
        ...{ name: "Kafka's", key: 'consumer-perf-java', must: 2 },
        run: once(java(session, 'consumer-perf-test', ...words)),
      },
    ],
  });
}

async function dumping(session: Session, broker: Broker, topic: string): Promise<void> {
  const words = ['--print-data-log', '--files', broker.segments(topic)[0] as string];
  await hold(session, {
    key: 'dump-log',
    title: 'dump-log with its records, s',
    own: () => seconds(kts('dump-log', '--output', 'text', ...words)),
    rivals: [
      { name: "Kafka's", key: 'dump-log-java', must: 3, run: () => seconds(java(session, 'dump-log', ...words)) },
    ],
  });
}

async function copying(session: Session, broker: Broker): Promise<void> {
  const records = session.count(MILLION);
  await broker.createTopic('copied');
  await fill(broker.port, { topic: 'copied', records: 15, recordBytes: 1024 }, records);
  const server = `-b ${broker.bootstrap}`;
  await hold(session, {
    key: 'copy',
    title: 'copy of 1 GB of 1 KB records, s',
    own: () =>
      onNewTopic(broker, session, (topic) =>
        seconds(kts('copy', 'copied', topic, '--bootstrap-server', broker.bootstrap)),
      ),
    rivals: [
      {
        ...{ name: 'kcat | kcat', key: 'copy-kcat', must: 2 },
        run: () =>
          onNewTopic(broker, session, (topic) =>
            seconds([
              ...['bash', '-o', 'pipefail', '-c'],
              `kcat -C ${server} -t copied -e -q -o beginning | kcat -P ${server} -t ${topic} -p 0`,
            ]),
          ),
      },
    ],
  });
}

export async function tools(session: Session): Promise<void> {
  const broker = await ownBroker(session);
  const records = session.count(2 * MILLION);
  await broker.createTopic('read');
  await fill(broker.port, { topic: 'read', records: 150, recordBytes: 100 }, records);
  await producing(session, broker);
  await consuming(session, broker, 'read', records);
  await dumping(session, broker, 'read');
  await copying(session, broker);
}
