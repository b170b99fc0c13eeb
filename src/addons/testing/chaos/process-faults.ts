/** The faults that signal the application's processes. */
import type { FaultRule } from '../api/request-types.ts';
import { openTransactions } from '../events/transactions.ts';
import type { Application } from './application.ts';
import { type Fault, HOLD_MS, Missed, Skipped, watchExits, withCommitRule, withHeldOutput, withRule } from './fault.ts';
import { MISTAKES } from './mistakes.ts';
import { expireSessions } from './sessions.ts';
import { COMMIT_INTERVAL_MS, type Stage } from './stage.ts';

/** The time in which an application can commit the offsets at which it has started. */
const START_MS = 500;
const HELD_SHUTDOWN_MS = 1_500;
const GRACE_MS = 20_000;

async function crashed(stage: Stage, when: string): Promise<string> {
  await stage.kill();
  return `killed the application${when}, and restarted it`;
}

export const crash: Fault = (stage) => crashed(stage, '');

export const crashAtStart: Fault = async (stage) => {
  await stage.wait(START_MS);
  const text = await crashed(stage, ' before its first record');
  stage.feeder.burst();
  await stage.until(() => stage.feeder.isFlushed, stage.timeoutMs);
  return text;
};

export function crashAtCommit(when: string, rule: FaultRule): Fault {
  return (stage) =>
    withCommitRule(stage, { delayMs: HOLD_MS, ...rule }, async ({ delays }) => {
      if (!(await stage.until(() => delays.size > 0, COMMIT_INTERVAL_MS))) return new Missed('no commit was held back');
      return crashed(stage, ` ${when} its commit was applied`);
    });
}

export const crashBeforeOutput: Fault = (stage, step) =>
  withHeldOutput(stage, step, async () => {
    await stage.until(watchExits(stage), COMMIT_INTERVAL_MS);
    return crashed(stage, ' while a Produce request was held back');
  });

export const terminate: Fault = async (stage, step) => {
  const application = stage.application as Application;
  const hasExited = () => !application.isRunning;
  const outcome = await withHeldOutput(stage, step, async () => {
    application.terminate();
    if (await stage.until(hasExited, HELD_SHUTDOWN_MS)) await stage.kill();
    return 'sent SIGTERM while a Produce request was held back';
  });
  if (outcome instanceof Skipped) return outcome;
  const graceMs = stage.options.timeoutMs ?? GRACE_MS;
  await stage.until(hasExited, 0.8 * graceMs);
  const late = stage.ledger.entries.length;
  const isStuck = !(await stage.until(hasExited, 0.2 * graceMs)) && !stage.isInterrupted;
  if (isStuck && stage.ledger.entries.slice(late).some(({ outputs }) => outputs.length > 0)) {
    stage.problem = {
      text: 'the application kept taking new records after SIGTERM, until it was killed',
      mistake: MISTAKES.ignoresSigterm,
    };
  }
  await stage.kill();
  return `${outcome}, and restarted the application ${isStuck ? 'after it had needed SIGKILL' : 'once it had ended'}`;
};

/** The open transactions stay, because their timeout is usually longer than a session's. */
export const freeze: Fault = async (stage, step) => {
  const { nodes, traffic } = stage;
  const application = stage.application as Application;
  const hasExited = watchExits(stage);
  const suspend = () =>
    application.freeze()
      ? 'froze the application and expired its session'
      : new Skipped('the process cannot be suspended');
  // Offsets in an open transaction would block the next owner. The client sends them again when it resumes.
  let outcome = await (traffic.sendsOffsets
    ? withRule(stage, { api: 'TxnOffsetCommit', delayMs: HOLD_MS, disconnect: true }, suspend)
    : withHeldOutput(stage, step, suspend));
  if (outcome instanceof Skipped) return outcome;
  try {
    await stage.wait(step.holdMs);
    const transactions = new Set(await openTransactions(nodes));
    await expireSessions(nodes, transactions);
    // Without transactions, a second instance could only cause duplicates that nothing can prevent.
    if (traffic.isTransactional && traffic.isMember) {
      if (await runStandIn(stage, application)) outcome += ', let another instance take over';
      await expireSessions(nodes, transactions);
    }
    traffic.watchGroup();
  } finally {
    application.resume();
  }
  if (traffic.isMember) await stage.until(() => traffic.hasSeenRebalance || hasExited(), COMMIT_INTERVAL_MS);
  return `${outcome}, and resumed it`;
};

/** Returns whether the instance has committed. It may fail to start, for example because its port is taken. */
function runStandIn(stage: Stage, application: Application): Promise<boolean> {
  const { ledger, traffic } = stage;
  const { changes } = ledger.commits;
  const ends = Array.from(ledger.partitions.values(), ({ end }) => end);
  traffic.fetched.clear();
  traffic.watchGroup();
  return application.withStandIn(async (hasEnded) => {
    await stage.until(() => hasEnded() || traffic.hasSeenRebalance || traffic.fetched.size > 0, stage.patienceMs);
    await stage.until(() => hasEnded() || ends.every((end) => ledger.commits.hasPassed(end)), COMMIT_INTERVAL_MS);
    return ledger.commits.changes > changes;
  });
}
