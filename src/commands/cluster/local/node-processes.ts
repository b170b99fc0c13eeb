/**
 * Manages the processes of a local cluster. They are started detached, identified by their command line, and stopped in
 * order.
 */
import { dirname, join } from 'node:path';
import { NODE_CLASS } from '../../../cli/java-classes.ts';
import { ktsNodes } from '../../../cli/nodes/kts-processes.ts';
import { kill, ownProcesses, resolveArgument, startDetached, terminate } from '../../../runtime/node/node-children.ts';
import type { Runtime } from '../../../runtime/runtime.ts';
import { pause } from '../../../runtime/scheduling/deadline.ts';
import { hasBroker, hasController, type LocalNode } from '../layout.ts';

const POLL_MS = 25;

/** Returns the pid of each running node, by node id. */
export function runningNodes(nodes: readonly LocalNode[]): Map<number, number> {
  const byFile = new Map(nodes.map((node) => [node.file, node.id]));
  const running = new Map<number, number>();
  for (const { pid, words } of ktsNodes(ownProcesses())) {
    const word = words[0] ?? '';
    const id = byFile.get(word) ?? byFile.get(resolveArgument(pid, word) ?? '');
    if (id !== undefined) running.set(id, pid);
  }
  return running;
}

/** The node's log file. Output from before the log is opened goes to kafkaServer.out in the same directory. */
export function logOf(node: LocalNode): string {
  return join(node.home, 'logs', 'server.log');
}

export function startNode(node: LocalNode, env: NodeJS.ProcessEnv): number {
  const logs = dirname(logOf(node));
  const { KTS_STRICT: _, ...rest } = env;
  return startDetached([NODE_CLASS, node.file], {
    argv0: 'java',
    outputFile: join(logs, 'kafkaServer.out'),
    env: { ...rest, LOG_DIR: logs },
  });
}

/**
 * Groups the nodes into stages that are stopped in order. A broker needs the controllers for its shutdown, so dedicated
 * controllers are stopped last. A combined node keeps its controller running until its broker has stopped.
 */
export function stopOrder(nodes: readonly LocalNode[]): LocalNode[][] {
  const stages = [
    nodes.filter(({ roles }) => hasBroker(roles) && !hasController(roles)),
    nodes.filter(({ roles }) => hasBroker(roles) && hasController(roles)),
    nodes.filter(({ roles }) => !hasBroker(roles)),
  ];
  return stages.filter((stage) => stage.length > 0);
}

export interface StopOptions {
  readonly runtime: Runtime;
  readonly timeoutMs: number;
  /** Sends SIGKILL instead of SIGTERM. */
  readonly isKill: boolean;
}

export interface StoppedNode {
  readonly id: number;
  readonly pid: number;
  /** The process was stopped with SIGKILL. */
  readonly wasKilled: boolean;
}

export async function stopNodes(
  nodes: readonly LocalNode[],
  { runtime, timeoutMs, isKill }: StopOptions,
): Promise<StoppedNode[]> {
  const stopped: StoppedNode[] = [];
  for (const stage of isKill ? [nodes] : stopOrder(nodes)) {
    const running = [...runningNodes(stage)];
    for (const [, pid] of running)
      if (isKill) kill(pid);
      else terminate(pid);
    const deadline = runtime.clock.monotonicMs() + timeoutMs;
    while (runningNodes(stage).size > 0 && runtime.clock.monotonicMs() < deadline) await pause(runtime, POLL_MS);
    const left = runningNodes(stage);
    for (const pid of left.values()) kill(pid);
    while (runningNodes(stage).size > 0) await pause(runtime, POLL_MS);
    for (const [id, pid] of running) stopped.push({ id, pid, wasKilled: isKill || left.has(id) });
  }
  return stopped.sort((a, b) => a.id - b.id);
}
