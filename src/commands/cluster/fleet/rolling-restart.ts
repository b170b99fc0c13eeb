/**
 * A rolling restart: one node after the other, and the next one only when every node is back, every replica is in sync
 * and every voter has caught up. The active controller comes last, so that the quorum elects once.
 */
import { EXIT, KtsError } from '../../../base/kts-error.ts';
import { hasBroker, hasController } from '../layout.ts';
import type { ClusterStatus } from '../status.ts';
import type { FleetNode } from './cluster-file.ts';
import type { NodeOutcome } from './fleet-nodes.ts';
import { isDown, outcomeLine } from './fleet-nodes.ts';

const POLL_MS = 500;
/** Looks in a row that must find nothing wrong: the broker that is asked may be behind for a moment. */
const QUIET_LOOKS = 2;

export interface RollingWork {
  readonly look: () => Promise<ClusterStatus>;
  readonly stop: (node: FleetNode) => Promise<NodeOutcome>;
  readonly start: (node: FleetNode) => Promise<NodeOutcome>;
  readonly say: (line: string) => void;
  readonly nowMs: () => number;
  readonly wait: (ms: number) => Promise<void>;
  /** Ends the work after the node that is being restarted. */
  readonly isAskedToStop: () => boolean;
  /** How long a node may take to come back, with all its replicas. */
  readonly timeoutMs: number;
}

function counted(count: number, one: string, many: string): string {
  return count === 1 ? `1 partition ${one}` : `${count} partitions ${many}`;
}

/** What speaks against taking a node away now; empty when nothing does. */
export function unrest(status: ClusterStatus): string[] {
  const reasons = status.nodes.flatMap(({ node, state }) => (state === 'ready' ? [] : [`node ${node.id} is ${state}`]));
  const { underReplicated, leaderless } = status;
  if (underReplicated === undefined) reasons.push('no broker answers from here');
  else if (underReplicated > 0)
    reasons.push(counted(underReplicated, 'lacks replicas in sync', 'lack replicas in sync'));
  if (leaderless) reasons.push(counted(leaderless, 'has no leader', 'have no leader'));
  const behind = status.nodes.filter(
    ({ node, quorum }) => (quorum === 'voter' || quorum === 'leader') && !status.caughtUpVoters.has(node.id),
  );
  for (const { node } of behind) reasons.push(`controller ${node.id} has not caught up`);
  return reasons;
}

/** Brokers first, then controllers, and the active one when no other is left. */
export function nextNode(left: readonly FleetNode[], activeController: number | undefined): FleetNode | undefined {
  const rank = ({ id, roles }: FleetNode) =>
    id === activeController ? 3 : !hasController(roles) ? 0 : hasBroker(roles) ? 1 : 2;
  return left.toSorted((a, b) => rank(a) - rank(b) || a.id - b.id)[0];
}

async function untilQuiet(work: RollingWork, timeoutMs: number): Promise<ClusterStatus> {
  const deadline = work.nowMs() + timeoutMs;
  for (let quiet = 0; ; ) {
    const status = await work.look();
    const reasons = unrest(status);
    quiet = reasons.length === 0 ? quiet + 1 : 0;
    if (quiet >= QUIET_LOOKS) return status;
    if (reasons.length > 0 && work.nowMs() > deadline) {
      throw new KtsError(reasons.join(', '), { exitCode: EXIT.refused });
    }
    await work.wait(POLL_MS);
  }
}

function namesOf(nodes: readonly FleetNode[]): string {
  return nodes.map(({ id }) => id).join(', ');
}

function gaveUp(node: FleetNode, why: string, left: readonly FleetNode[]): KtsError {
  const others = left.length === 0 ? '' : `; not restarted: ${namesOf(left)}`;
  return new KtsError(`node ${node.id} on ${node.host} did not come back: ${why}${others}`, {
    hint: `its log is ${node.host}:${node.logs}/server.log; when all is well, --node-id restarts the others`,
    exitCode: EXIT.partial,
  });
}

async function restart(node: FleetNode, left: readonly FleetNode[], work: RollingWork): Promise<ClusterStatus> {
  const startedMs = work.nowMs();
  for (const step of [work.stop, work.start]) {
    const outcome = await step(node);
    if (isDown(outcome)) throw gaveUp(node, outcomeLine(outcome), left);
  }
  try {
    const status = await untilQuiet(work, work.timeoutMs);
    const seconds = ((work.nowMs() - startedMs) / 1000).toFixed(1);
    work.say(`${node.host}: node ${node.id} is back, all replicas are in sync (${seconds} s)`);
    return status;
  } catch (error) {
    if (error instanceof KtsError) throw gaveUp(node, error.message, left);
    throw error;
  }
}

export async function rollingRestart(nodes: readonly FleetNode[], work: RollingWork): Promise<void> {
  let status = await untilQuiet(work, POLL_MS * 4).catch((error: unknown) => {
    if (!(error instanceof KtsError)) throw error;
    throw new KtsError(`no node was restarted: ${error.message}`, {
      hint: 'kts cluster status and kts cluster doctor tell more; a restart would take more away',
      exitCode: EXIT.refused,
    });
  });
  for (let left = [...nodes]; left.length > 0; ) {
    if (work.isAskedToStop()) {
      throw new KtsError(`stopped when it was asked to; not restarted: ${namesOf(left)}`, { exitCode: EXIT.partial });
    }
    const active = status.nodes.find(({ quorum }) => quorum === 'leader')?.node.id;
    const node = nextNode(left, active) as FleetNode;
    left = left.filter((other) => other !== node);
    status = await restart(node, left, work);
  }
}
