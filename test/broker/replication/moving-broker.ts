/** A broker with two log directories, and the steps of a move of its partition `t-0`. */
import fs from 'node:fs';
import { afterEach, beforeEach } from 'vitest';
import { readAll } from '../../storage/support.ts';
import { BrokerHarness, DIRECTORY_IDS, type HarnessOptions, partitionChange, topicId, turn } from '../harness.ts';

export let broker: BrokerHarness;
const brokers: BrokerHarness[] = [];

/** Gives each test of the calling file a new broker. */
export function useBroker(): void {
  beforeEach(() => start());
  afterEach(() => {
    for (const one of brokers.splice(0)) one.remove();
  });
}

export async function start(options: HarnessOptions = {}): Promise<void> {
  broker = await BrokerHarness.start({ directories: 2, ...options });
  brokers.push(broker);
  broker.withTopics({ t: { partitions: 1 } });
}

export async function restart(how: 'clean' | 'killed'): Promise<void> {
  if (how === 'killed') {
    broker.logs.abandon();
    // Unlike a real kill, this leaves writes running in threads. A rewrite now changes nothing, but waits for them.
    await broker.logs.tasks.rewriteCheckpoints();
  }
  broker = await broker.restart(how, { directories: 2 });
}

export const log = () => broker.partition('t').log;
export const other = (): string => broker.directories.find((path) => path !== log().directory) as string;
export const idOf = (path: string): string => DIRECTORY_IDS[broker.directories.indexOf(path)] as string;
export const values = () => readAll(log()).map(({ baseOffset }) => baseOffset);

export async function move(path: string, name = 't'): Promise<number> {
  const answer = await broker.ask(34, 2, { dirs: [{ path, topics: [{ name, partitions: [0] }] }] }).answer;
  return answer.results[0].partitions[0].errorCode;
}

export async function turns(): Promise<void> {
  for (let i = 0; i < 10; i++) {
    broker.time.advance(100);
    await turn();
    await turn();
  }
}

/** The controller accepts the broker's directory assignment. */
export function assign(path: string): void {
  broker.apply(partitionChange(topicId(0), 0, { directories: [idOf(path)] }));
}

export function namesIn(path: string): string[] {
  return fs.readdirSync(path).filter((name) => name.startsWith('t-0'));
}

/** Waits for the flush that precedes the assignment request. */
export async function told(count: number): Promise<void> {
  while (broker.assigned.length < count) await turns();
}

/** Starts a move and waits for its assignment request. Returns the number of earlier requests. */
export async function announce(path: string): Promise<number> {
  const before = broker.assigned.length;
  await move(path);
  await told(before + 1);
  return before;
}
