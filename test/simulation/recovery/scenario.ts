/**
 * Runs one seed of a disaster. An exactly-once pipeline is backed up and mirrored until its cluster is lost, and then
 * finishes on each kind of copy. Its result must be right, unless kts has named the topic or group that is at fault.
 * A history without disturbances must raise no alarm.
 */
import { listBackupsIn } from '../../../src/addons/backup/inspect.ts';
import { restore } from '../../../src/addons/backup/restore/restore.ts';
import { mirrorStatus } from '../../../src/addons/mirror/inspect/status.ts';
import { type Trace, World } from '../../support/sim/world.ts';
import type { Cluster } from '../shapes.ts';
import { audit, isNamedIn, type Loss, type Moment } from './audit.ts';
import { DIRECTORY, History, MIRROR_NAME } from './history.ts';
import { PRODUCER } from './pipeline.ts';
import { Plan, randomTraits, type Trait } from './plan.ts';
import { connect, Site } from './site.ts';

const RECOVERIES = ['failover', 'latest', 'until'] as const;
export type Recovery = (typeof RECOVERIES)[number];

/** `warned` is a right result despite an alarm, and `excused` is a loss that kts has named. */
type Verdict = 'exact' | 'repeated' | 'warned' | 'excused' | 'failed';

/** How far a copy may go back to avoid open transactions, and how far a healthy mirror may lag. */
const SLACK_MS = 3_000;
/** The target's retention and compaction get this long to do harm. */
const SETTLE_MS = 3_000;
/** A mirror copies each partition at its own pace, so the newest input may be missing from any of them. */
const FAILOVER_EFFECTS: readonly Loss['kind'][] = ['repeated', 'uncaused', 'torn'];

interface Copy {
  readonly target: Cluster;
  readonly moment: Moment;
  /** The lines that report a loss. */
  readonly losses: readonly string[];
  /** Weaker lines that excuse this particular loss. */
  readonly warningsFor: (loss: Loss) => readonly string[];
  /** The lines that only a disturbance justifies. */
  readonly alarms: readonly string[];
}

/** The status is read as after a real disaster, with a source that does not respond. */
function failOver(site: Site, history: History): Copy {
  const target = history.mirrorTarget;
  site.wait(PRODUCER.transactionTimeoutMs);
  const { problems } = site.run('operator', target, (client) =>
    mirrorStatus(connect(client.runtime, history.source), client, MIRROR_NAME),
  );
  site.say(`status: ${JSON.stringify(problems)}`);
  const texts = problems.map(({ text }) => text);
  const lost = problems.flatMap(({ kind, text }) => (kind === 'lost' ? [text] : []));
  const fromMs = history.application.plan.isDisturbed ? 0 : history.endedAtMs - SLACK_MS;
  return {
    ...{ target, moment: { fromMs, toMs: site.wallMs }, alarms: [...history.alarms.mirror, ...lost] },
    losses: [...lost, ...texts.filter((text) => text.includes('keys may be missing'))],
    // Almost every failover of a busy source reports partial transactions, so that line must not excuse skipped input.
    warningsFor: ({ kind }) => (kind === 'absent' ? texts : []),
  };
}

function restoreCopy(site: Site, history: History, recovery: Recovery): Copy {
  const { plan } = history.application;
  const target = site.startTarget(recovery);
  return site.run('backups', target, async (client) => {
    const { backups } = await listBackupsIn(client.runtime, DIRECTORY, false);
    const times = backups.flatMap(({ summary }) => summary?.atMs ?? []);
    const randomMs = site.world.random.fork('time').between(Math.min(...times) - 1_000, Math.max(...times));
    const untilMs = recovery === 'until' ? Math.floor(randomMs) : undefined;
    // The ACLs only inject faults. If they counted as missing, the restore would never have to name a loss.
    const shared = { directory: DIRECTORY, without: ['acls'] } as const;
    const result = await restore(client, undefined, { ...shared, untilMs });
    site.say(`restored ${untilMs ?? recovery}: ${JSON.stringify(result)}`);
    const suggested = result.warnings.join().match(/--backup (\d+) instead/)?.[1];
    if (suggested !== undefined) {
      const options = { ...shared, backup: Number(suggested), prefix: 'whole.', dryRun: true };
      const [lacking] = (await restore(client, undefined, options)).missing;
      if (lacking !== undefined) throw new Error(`the suggested backup ${suggested} is incomplete: ${lacking}`);
    }
    const slackMs = SLACK_MS + (plan.has('kills') ? 2 * PRODUCER.transactionTimeoutMs : 0);
    const moment = { fromMs: (untilMs ?? history.lastBackupAtMs) - slackMs, toMs: (untilMs ?? site.wallMs) + 1 };
    // Records that existed only between two backups are in neither of them.
    const mayBeUnknown = recovery === 'until' && (plan.has('compaction') || plan.has('purging'));
    const clockWarnings = result.warnings.filter((line) => plan.has('skewedClocks') && line.includes('clocks'));
    return {
      ...{ target, moment, losses: result.missing },
      warningsFor: ({ kind }) => (kind === 'absent' ? [...history.warnings, ...result.warnings] : clockWarnings),
      alarms: [...history.alarms.backups, ...(mayBeUnknown ? [] : result.missing)],
    };
  });
}

/** Throws if the recovery breaks the rule. */
function recover(site: Site, history: History, recovery: Recovery): Verdict {
  const { application } = history;
  const copy = recovery === 'failover' ? failOver(site, history) : restoreCopy(site, history, recovery);
  site.wait(SETTLE_MS);
  const found = site.run('pipeline', copy.target, (client) => audit(client, application, copy.moment));
  site.kill([], copy.target);
  for (const { kind, text } of found) site.say(`${recovery}: ${kind}: ${text}`);
  const losses = found.filter(({ kind }) => recovery !== 'failover' || !FAILOVER_EFFECTS.includes(kind));
  const silent = losses.filter((loss) => !isNamedIn([...copy.losses, ...copy.warningsFor(loss)], loss));
  const faults = [...Map.groupBy(silent, ({ kind }) => kind)].map(([kind, [first]]) => `${kind}: ${first?.text}`);
  if (!application.plan.isDisturbed && copy.alarms.length > 0) faults.push(`false alarm: ${copy.alarms[0]}`);
  if (faults.length > 0) throw new Error(faults.join('; '));
  if (losses.length > 0) return 'excused';
  if (copy.losses.length > 0) return 'warned';
  return found.length > 0 ? 'repeated' : 'exact';
}

interface SeedOptions {
  readonly trace?: Trace;
  /** Defaults to a random choice. */
  readonly traits?: readonly Trait[];
  /** Defaults to all. Only the copies that these need are made. */
  readonly recoveries?: readonly Recovery[];
}

/** Call it outside of promises: see World. */
export function runRecoverySeed(seed: string, { trace, traits, recoveries = RECOVERIES }: SeedOptions = {}) {
  const site = new Site(new World(seed, trace));
  const plan = new Plan(traits ?? randomTraits(site.world.random.fork('traits')));
  const verdicts: Partial<Record<Recovery, Verdict>> = {};
  const failures: string[] = [];
  const attempt = <Result>(step: string, run: () => Result): Result | 'failed' => {
    try {
      return run();
    } catch (error) {
      failures.push(`${step}: ${(error as Error).message}`);
      return 'failed';
    }
  };
  const copiers = new Set(recoveries.map((recovery) => (recovery === 'failover' ? 'mirror' : 'backups')));
  const history = new History(site, plan, [...copiers]);
  if (attempt('history', () => history.play()) !== 'failed')
    for (const recovery of recoveries) verdicts[recovery] = attempt(recovery, () => recover(site, history, recovery));
  return { failure: failures.join('\n') || null, hash: site.world.hash, verdicts, traits: plan.traits.join(' ') };
}
