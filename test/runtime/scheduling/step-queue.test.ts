import { beforeEach, expect, it } from 'vitest';
import { oneStep, type PureSteps } from '../../../src/base/steps.ts';
import { StepQueue } from '../../../src/runtime/scheduling/step-queue.ts';
import { ManualTime } from '../../support/manual-time.ts';

let time: ManualTime;
let turns: (() => void)[];
let queue: StepQueue;
let trace: string;

beforeEach(() => {
  [time, turns, trace] = [new ManualTime(), [], ''];
  time.soon = (run) => turns.push(run);
  queue = new StepQueue({ clock: time, timers: time });
});

/** Each step takes half a slice. */
function* job(name: string, count: number): PureSteps<string> {
  for (let step = 0; step < count; step++) {
    if (step > 0) yield;
    trace += name;
    time.sleep(0.5);
  }
  return name;
}

function runTurns(otherWorkMs = 0): string {
  for (const turn of turns) {
    trace += '|';
    time.sleep(otherWorkMs);
    turn();
  }
  return trace;
}

it('runs short jobs at once', () => {
  void queue.run(job('a', 1));
  queue.call(() => (trace += 'b'));
  expect(runTurns()).toBe('ab');
});

it('runs later jobs after a suspended one, even if one of them fails', async () => {
  const jobs = [job('a', 4), oneStep(() => expect.unreachable()), job('b', 2)];
  const outcomes = Promise.allSettled(jobs.map((steps) => queue.run(steps)));
  queue.call(() => (trace += 'c'));
  expect(runTurns()).toBe('a|aa|ab|bc');
  expect(await outcomes).toMatchObject([{ value: 'a' }, { status: 'rejected' }, { value: 'b' }]);
});

it('runs a nested job to its end, before the waiting ones', () => {
  void queue.run(job('a', 2));
  queue.call(() => queue.run(job('n', 4)));
  void queue.run(job('b', 1));
  expect(runTurns()).toBe('a|annnn|b');
});

it('takes longer slices on a busy node', () => {
  void queue.run(job('a', 9));
  expect(runTurns(8)).toBe('a|aaaa|aaaa');
});

it('finishes all jobs on demand', () => {
  void queue.run(job('a', 4));
  void queue.run(job('b', 4));
  queue.flush();
  expect([trace, queue.isBusy]).toEqual(['aaaabbbb', false]);
});
