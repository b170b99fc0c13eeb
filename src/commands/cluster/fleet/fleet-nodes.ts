/** Starts and stops the nodes of a cluster on their hosts, several at once, in the order that a quorum needs. */
import { EXIT } from '../../../base/kts-error.ts';
import type { CommandContext } from '../../../console/command.ts';
import { hasBroker, hasController } from '../layout.ts';
import { stopOrder } from '../local/node-processes.ts';
import type { FleetNode } from './cluster-file.ts';
import { failureHint, mapConcurrently, runOnHost } from './host-shell.ts';
import { pidScript, type StopSettings, startScript, stopScript } from './node-scripts.ts';

const PATIENCE_MS = 30_000;

export type NodeWord = 'running' | 'started' | 'stopped' | 'killed' | 'still' | 'absent' | 'failed' | 'unreached';

export interface NodeOutcome {
  readonly node: FleetNode;
  readonly word: NodeWord;
  readonly pid: number | undefined;
  /** Why it has failed, or could not be reached. */
  readonly why: string | undefined;
  readonly hint?: string | undefined;
}

export interface FleetWork {
  readonly context: CommandContext;
  /** How many hosts are worked on at once. */
  readonly limit: number;
  /** Called with each outcome as it comes. */
  readonly onOutcome: (outcome: NodeOutcome) => void;
}

const EXIT_OF: Readonly<Partial<Record<NodeWord, number>>> = {
  unreached: EXIT.unreachable,
  failed: EXIT.failed,
  still: EXIT.partial,
};

export function worstExit(outcomes: readonly NodeOutcome[]): number {
  return Math.max(EXIT.ok, ...outcomes.map(({ word }) => EXIT_OF[word] ?? EXIT.ok));
}

export function isDown({ word }: NodeOutcome): boolean {
  return word === 'unreached' || word === 'failed' || word === 'still';
}

export function unreachedOutcome(node: FleetNode, failure: string): NodeOutcome {
  return { node, word: 'unreached', pid: undefined, why: failure, hint: failureHint(failure, node) };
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
    return { node, word: 'failed', pid: undefined, why };
  }
  const [, keyword = 'absent', pid] = match;
  const word = keyword === 'pid' ? 'running' : (keyword as NodeWord);
  return { node, word, pid: pid === undefined ? undefined : Number(pid), why: undefined };
}

/** Returns the pids by node id. The pid is undefined if the host could not be queried. Stopped nodes are omitted. */
export async function fleetPids(
  nodes: readonly FleetNode[],
  { context, limit, onOutcome }: FleetWork,
): Promise<Map<number, number | undefined>> {
  const pids = new Map<number, number | undefined>();
  await mapConcurrently(nodes, limit, async (node) => {
    const outcome = await runScript(context, node, pidScript(node), PATIENCE_MS);
    if (isDown(outcome)) onOutcome(outcome);
    if (outcome.word !== 'absent') pids.set(node.id, outcome.pid);
  });
  return pids;
}

async function inStages(
  stages: readonly (readonly FleetNode[])[],
  { limit, onOutcome }: FleetWork,
  work: (node: FleetNode) => Promise<NodeOutcome>,
): Promise<NodeOutcome[]> {
  const outcomes: NodeOutcome[] = [];
  for (const stage of stages) {
    const ended = await mapConcurrently(stage, limit, async (node) => {
      const outcome = await work(node);
      onOutcome(outcome);
      return outcome;
    });
    outcomes.push(...ended);
  }
  return outcomes;
}

/** Controllers first: brokers register with them. */
export function startOrder(nodes: readonly FleetNode[]): FleetNode[][] {
  const isPure = ({ roles }: FleetNode) => hasBroker(roles) && !hasController(roles);
  return [nodes.filter((node) => !isPure(node)), nodes.filter(isPure)].filter((stage) => stage.length > 0);
}

export function startFleetNodes(nodes: readonly FleetNode[], work: FleetWork): Promise<NodeOutcome[]> {
  return inStages(startOrder(nodes), work, (node) => runScript(work.context, node, startScript(node), PATIENCE_MS));
}

export function stopFleetNodes(
  nodes: readonly FleetNode[],
  work: FleetWork,
  words: StopSettings,
): Promise<NodeOutcome[]> {
  const stages = words.isKill ? [nodes] : (stopOrder(nodes) as FleetNode[][]);
  const patience = words.seconds * 1000 + PATIENCE_MS;
  return inStages(stages, work, (node) => runScript(work.context, node, stopScript(node, words), patience));
}

const WORDS: Readonly<Record<NodeWord, string>> = {
  running: 'runs already',
  started: 'has started',
  stopped: 'has stopped',
  killed: 'was killed',
  still: 'is still stopping; --kill ends it at once',
  absent: 'was not running',
  failed: 'failed',
  unreached: 'cannot be reached',
};

export function outcomeLine({ node, word, pid, why, hint }: NodeOutcome): string {
  const about = [why, hint].filter((text) => text !== undefined).join('; ');
  const process = pid === undefined ? '' : ` (pid ${pid})`;
  if (word === 'unreached') return `${node.host}: cannot be reached: ${about}`;
  return `${node.host}: node ${node.id} ${WORDS[word]}${about === '' ? '' : `: ${about}`}${process}`;
}
