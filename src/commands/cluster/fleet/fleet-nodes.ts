/** Starts and stops the nodes of a multi-host cluster concurrently, in the order that the quorum requires. */
import { EXIT } from '../../../base/kts-error.ts';
import { mapConcurrently } from '../../../base/map-concurrently.ts';
import type { CommandContext } from '../../../cli/command.ts';
import { hasBroker, hasController } from '../layout.ts';
import { stopOrder } from '../local/node-processes.ts';
import { failureHint, runOnHost } from './host-shell.ts';
import type { FleetNode } from './inventory.ts';
import { pidScript, type StopSettings, startScript, stopScript } from './node-scripts.ts';

const SCRIPT_TIMEOUT_MS = 30_000;

export type OutcomeKind = 'running' | 'started' | 'stopped' | 'killed' | 'still' | 'absent' | 'failed' | 'unreached';

export interface NodeOutcome {
  readonly node: FleetNode;
  readonly kind: OutcomeKind;
  readonly pid: number | undefined;
  /** Why the operation failed or the host was unreachable. */
  readonly why: string | undefined;
  readonly hint?: string | undefined;
}

export interface FleetWork {
  readonly context: CommandContext;
  /** The maximum number of nodes to work on concurrently. */
  readonly limit: number;
  /** Called with each outcome as soon as it is known. */
  readonly onOutcome: (outcome: NodeOutcome) => void;
}

const EXIT_CODES: Readonly<Partial<Record<OutcomeKind, number>>> = {
  unreached: EXIT.unreachable,
  failed: EXIT.failed,
  still: EXIT.partial,
};

export function worstExit(outcomes: readonly NodeOutcome[]): number {
  return Math.max(EXIT.ok, ...outcomes.map(({ kind }) => EXIT_CODES[kind] ?? EXIT.ok));
}

export function isFailure({ kind }: NodeOutcome): boolean {
  return kind === 'unreached' || kind === 'failed' || kind === 'still';
}

export function unreachedOutcome(node: FleetNode, failure: string): NodeOutcome {
  return { node, kind: 'unreached', pid: undefined, why: failure, hint: failureHint(failure, node) };
}

/** The result lines of the scripts in node-scripts.ts. Any other output is a failure. */
const RESULT_LINE = /^(?:(running|started|stopped|killed|still|pid) (\d+)|absent|pid -)$/;

async function runScript(
  context: CommandContext,
  node: FleetNode,
  script: string,
  timeoutMs: number,
): Promise<NodeOutcome> {
  const { lines, failure, exitCode } = await runOnHost(context, node, script, { timeoutMs, isDetached: true });
  if (failure !== undefined) return unreachedOutcome(node, failure);
  const line = lines.at(-1) ?? '';
  const match = RESULT_LINE.exec(line);
  if (match === null) {
    const why = /^failed (.*)/.exec(line)?.[1]?.trim() ?? `the host reported no result (exit code ${exitCode})`;
    return { node, kind: 'failed', pid: undefined, why };
  }
  const [, keyword = 'absent', pid] = match;
  const kind = keyword === 'pid' ? 'running' : (keyword as OutcomeKind);
  return { node, kind, pid: pid === undefined ? undefined : Number(pid), why: undefined };
}

/** Returns the pids by node id. The pid is undefined if the host could not be queried. Stopped nodes are omitted. */
export async function fleetPids(
  nodes: readonly FleetNode[],
  { context, limit, onOutcome }: FleetWork,
): Promise<Map<number, number | undefined>> {
  const pids = new Map<number, number | undefined>();
  const findPid = async (node: FleetNode) => {
    const outcome = await runScript(context, node, pidScript(node), SCRIPT_TIMEOUT_MS);
    if (isFailure(outcome)) onOutcome(outcome);
    if (outcome.kind !== 'absent') pids.set(node.id, outcome.pid);
  };
  await mapConcurrently(nodes, findPid, limit);
  return pids;
}

async function inStages(
  stages: readonly (readonly FleetNode[])[],
  { limit, onOutcome }: FleetWork,
  work: (node: FleetNode) => Promise<NodeOutcome>,
): Promise<NodeOutcome[]> {
  const outcomes: NodeOutcome[] = [];
  for (const stage of stages) {
    const run = async (node: FleetNode) => {
      const outcome = await work(node);
      onOutcome(outcome);
      return outcome;
    };
    const ended = await mapConcurrently(stage, run, limit);
    outcomes.push(...ended);
  }
  return outcomes;
}

/** Controllers start first, because brokers register with them. */
export function startOrder(nodes: readonly FleetNode[]): FleetNode[][] {
  const isBrokerOnly = ({ roles }: FleetNode) => hasBroker(roles) && !hasController(roles);
  return [nodes.filter((node) => !isBrokerOnly(node)), nodes.filter(isBrokerOnly)].filter((stage) => stage.length > 0);
}

export function startFleetNodes(nodes: readonly FleetNode[], work: FleetWork): Promise<NodeOutcome[]> {
  return inStages(startOrder(nodes), work, (node) =>
    runScript(work.context, node, startScript(node), SCRIPT_TIMEOUT_MS),
  );
}

export function stopFleetNodes(
  nodes: readonly FleetNode[],
  work: FleetWork,
  settings: StopSettings,
): Promise<NodeOutcome[]> {
  const stages = settings.isKill ? [nodes] : (stopOrder(nodes) as FleetNode[][]);
  const timeoutMs = settings.seconds * 1000 + SCRIPT_TIMEOUT_MS;
  return inStages(stages, work, (node) => runScript(work.context, node, stopScript(node, settings), timeoutMs));
}

const OUTCOME_TEXTS: Readonly<Record<OutcomeKind, string>> = {
  running: 'is already running',
  started: 'has started',
  stopped: 'has stopped',
  killed: 'was killed',
  still: 'is still stopping; use --kill to force it',
  absent: 'was not running',
  failed: 'failed',
  unreached: 'cannot be reached',
};

export function outcomeLine({ node, kind, pid, why, hint }: NodeOutcome): string {
  const text = OUTCOME_TEXTS[kind];
  const about = [why, hint].filter((text) => text !== undefined).join('; ');
  const process = pid === undefined ? '' : ` (pid ${pid})`;
  if (kind === 'unreached') return `${node.host}: cannot be reached: ${about}`;
  return `${node.host}: node ${node.id} ${text}${about === '' ? '' : `: ${about}`}${process}`;
}
