/** Compares whole programs on the kts broker. Each row names the rival that is shown in the second column. */
import process from 'node:process';
import { type Broker, KTS_BIN } from './broker.ts';
import { javaArguments, type KafkaTool, run, settleDisk } from './programs.ts';
import type { Row } from './rows.ts';
import type { Session } from './session.ts';

interface Rival {
  readonly name: string;
  readonly key: string;
  readonly must?: number;
  readonly aim?: number;
  readonly run: () => Promise<number>;
}

export interface Contest {
  readonly key: string;
  readonly title: string;
  readonly own: () => Promise<number>;
  readonly rivals: readonly Rival[];
  readonly digits?: number;
  /** Report a fraction of the rival's value, for a rival that does less work. */
  readonly isShare?: boolean;
}

/** Runs the programs alternately in changing order, after one warm-up run. */
export async function hold(session: Session, contest: Contest): Promise<void> {
  const all = [
    { key: contest.key, name: 'kts', run: contest.own },
    ...contest.rivals.map(({ key, name, run: once }) => ({ key, name, run: once })),
  ];
  for (let round = 0; round <= session.settings.runs; round++) {
    for (const one of round % 2 === 0 ? all : all.toReversed()) {
      session.say(`${contest.title}: ${one.name}${round === 0 ? ', to warm up' : `, run ${round}`}`);
      settleDisk();
      const figure = await one.run();
      if (round === 0) continue;
      if (one.name !== 'kts') session.record('kafka', { [one.key]: figure });
      else for (const { key } of contest.rivals) session.record('kts', { [key]: figure });
    }
  }
  session.report(
    contest.rivals.map(
      ({ key, name, must, aim }): Row => ({
        key,
        title: `${contest.title} (rival: ${name})`,
        better: 'less',
        ratio: contest.isShare ? 'share' : 'times',
        digits: contest.digits ?? 2,
        ...(must === undefined ? {} : { must: { ratio: must } }),
        ...(aim === undefined ? {} : { aim: { ratio: aim } }),
      }),
    ),
  );
}

const quoted = (words: readonly string[]) => words.map((word) => `'${word}'`).join(' ');

/** Returns the run time of a program in seconds. With `pipe`, its input or output is a pipe. */
export async function seconds(
  words: readonly string[],
  { inputFile, through }: { readonly inputFile?: string; readonly through?: 'cat |' | '| cat' } = {},
): Promise<number> {
  const [command, ...args] = words as [string, ...string[]];
  if (through === undefined) {
    const { wallMs } = await run(command, args, inputFile === undefined ? { discard: true } : { inputFile });
    return wallMs / 1_000;
  }
  const line = through === 'cat |' ? `cat '${inputFile}' | ${quoted(words)}` : `${quoted(words)} | cat >/dev/null`;
  return (await run('bash', ['-o', 'pipefail', '-c', line])).wallMs / 1_000;
}

export const kts = (...words: readonly string[]) => [process.execPath, KTS_BIN, ...words];

export function java(session: Session, tool: KafkaTool, ...words: readonly string[]): string[] {
  return ['java', ...javaArguments(session.kafkaJars, tool, words)];
}

export async function onNewTopic(
  broker: Broker,
  session: Session,
  use: (topic: string) => Promise<number>,
): Promise<number> {
  const topic = session.topicName();
  await broker.createTopic(topic, 1);
  const figure = await use(topic);
  await broker.deleteTopic(topic);
  return figure;
}

export async function ownBroker(session: Session): Promise<Broker> {
  const broker = (await session.shared()).find(({ name }) => name === 'kts');
  if (broker === undefined) throw new Error('this needs the kts broker');
  return broker;
}
