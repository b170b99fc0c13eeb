/** The actions on nodes. Each does nothing if the node is already in the wanted state. */
import { stateError } from '../../testing/errors.ts';
import { expireLag, pauseReplication } from '../../testing/events/replication.ts';
import { NotYet } from '../../testing/nodes/test-nodes.ts';
import type { Stage } from './stage.ts';

export async function kill(stage: Stage, id: number): Promise<void> {
  const node = stage.node(id);
  // The high watermarks after a restart would otherwise depend on whether their periodic checkpoint had just run.
  if (node.state === 'running') await node.parts.broker?.services.logs.tasks.checkpointHighWatermarks();
  await node.kill();
  stage.paused.delete(id);
}

/** Also reconnects the node, because it cannot finish starting without the quorum. */
export async function start(stage: Stage, id: number): Promise<void> {
  const node = stage.node(id);
  if (node.state !== 'stopped') return;
  if (stage.nodes.brokers.includes(node)) stage.requireQuorum(`start broker ${id}`);
  heal(stage, id);
  const started = node.start();
  // A lone controller finishes starting when a second one arrives. If it fails, the page shows it as stopped.
  if (stage.hasQuorum) await started;
  else started.catch(() => {});
}

export function cutOff(stage: Stage, id: number): void {
  stage.cutOff.add(stage.node(id).id);
  for (const other of stage.all) if (other.id !== id) stage.nodes.network.cut(id, other.id);
  stage.nodes.network.disconnectClients([id]);
}

export function heal(stage: Stage, id: number): void {
  if (stage.cutOff.delete(stage.node(id).id)) stage.nodes.network.heal(id, stage.cutOff);
}

export function pause(stage: Stage, id: number): void {
  const node = stage.nodes.broker(id);
  if (node.state !== 'running')
    throw stateError(`cannot pause broker ${id}, because it is not running; start it first`);
  if (!stage.paused.has(id)) stage.paused.set(id, pauseReplication(node));
}

export function resume(stage: Stage, id: number): void {
  stage.paused.get(stage.nodes.broker(id).id)?.();
  stage.paused.delete(id);
}

export async function expireFollowers(stage: Stage): Promise<void> {
  stage.requireQuorum('change an ISR');
  await stage.nodes.until('the lagging followers to leave the ISR', () => {
    const [late] = stage.leaders().filter((leader) => !expireLag(leader, (id) => !stage.canFetch(id, leader.topic)));
    return late === undefined || new NotYet(`the ISR of ${late.log.name} has not changed`);
  });
}
