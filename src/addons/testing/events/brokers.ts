/**
 * Failures of whole brokers, their disks and their network links. A controller notices a silent broker only when its session
 * expires. These operations fence the broker at once instead, so that tests are fast without a short session timeout,
 * which a busy test process would miss.
 */
import { fenceLostBroker } from '../../../controller/brokers/lost-broker.ts';
import type { NetworkPeer } from '../api/cluster-types.ts';
import { invalidError, listText, stateError } from '../errors.ts';
import type { TestNode } from '../nodes/test-node.ts';
import { NotYet, type TestNodes } from '../nodes/test-nodes.ts';
import type { Peer } from '../process/network.ts';

function brokerIn(nodes: TestNodes, id: number, action: string, states: readonly TestNode['state'][]): TestNode {
  const node = nodes.broker(id);
  if (!states.includes(node.state)) throw stateError(`cannot ${action} broker ${id}, because it is ${node.state}`);
  return node;
}

export async function killBroker(nodes: TestNodes, id: number): Promise<void> {
  await brokerIn(nodes, id, 'kill', ['running', 'frozen', 'starting', 'stopping']).kill();
  await failOver(nodes, id);
}

export async function stopBroker(nodes: TestNodes, id: number): Promise<void> {
  await brokerIn(nodes, id, 'stop', ['running']).stop();
  await failOver(nodes, id);
}

/** Stops a running broker first, and kills a frozen one. */
export async function restartBroker(nodes: TestNodes, id: number): Promise<void> {
  const node = brokerIn(nodes, id, 'restart', ['running', 'frozen', 'stopped']);
  if (nodes.network.isCut(id, nodes.controller.id)) {
    throw stateError(`cannot restart broker ${id} while it is cut from the controller; heal the network first`);
  }
  if (node.state === 'running') await stopBroker(nodes, id);
  if (node.state === 'frozen') await killBroker(nodes, id);
  await node.start();
  await recovered(nodes);
}

export async function freezeBroker(nodes: TestNodes, id: number, failsOver: boolean): Promise<void> {
  brokerIn(nodes, id, 'freeze', ['running']).freeze();
  if (failsOver) await failOver(nodes, id);
}

export async function unfreezeBroker(nodes: TestNodes, id: number): Promise<void> {
  brokerIn(nodes, id, 'unfreeze', ['frozen']).unfreeze();
  await recovered(nodes);
}

export type CutTarget = NetworkPeer | 'nodes';

export async function cutNetwork(
  nodes: TestNodes,
  id: number,
  targets: readonly CutTarget[],
  failsOver: boolean,
): Promise<void> {
  const { network, controller, brokers } = nodes;
  const peersOf = (target: CutTarget): Peer[] => {
    if (target === 'nodes') return [controller, ...brokers].map((node) => node.id);
    if (target === 'controller') return [controller.id];
    return [target === 'clients' ? target : nodes.broker(target).id];
  };
  nodes.broker(id);
  const peers = targets.flatMap(peersOf).filter((peer) => peer !== id);
  if (peers.length === 0) throw invalidError(`broker ${id} has no network link to ${listText(targets)}`);
  for (const peer of peers) network.cut(id, peer);
  if (failsOver && peers.includes(controller.id)) await failOver(nodes, id);
}

export async function healNetwork(nodes: TestNodes, id: number | undefined): Promise<void> {
  nodes.network.heal(id === undefined ? undefined : nodes.broker(id).id);
  await recovered(nodes);
}

export function fillDisk(nodes: TestNodes, id: number): void {
  nodes.broker(id).disk.isFull = true;
}

export function slowDisk(nodes: TestNodes, id: number, delayMs: number): void {
  nodes.broker(id).disk.writeDelayMs = delayMs;
}

export async function restoreDisk(nodes: TestNodes, id: number): Promise<void> {
  nodes.broker(id).restoreDisk();
  await recovered(nodes);
}

/** Resolves when the other brokers report the new leaders. A heartbeat that was in flight can undo a fencing. */
export async function failOver(nodes: TestNodes, id: number): Promise<void> {
  const { controller } = nodes;
  if (controller.id === id) return;
  const isBack = () => nodes.connected.some((node) => node.id === id);
  await nodes.until(`broker ${id} to be fenced`, async () => {
    const broker = nodes.image.brokers.get(id);
    if (broker === undefined || isBack()) return true;
    const fence = controller.parts.controller?.controller.submit('fenceLostBroker', (context) =>
      fenceLostBroker(context, id, broker.epoch),
    );
    await controller.unlessKilled(Promise.resolve(fence));
    await nodes.published();
    return (broker.fenced && nodes.image.brokers.get(id)?.fenced) || new NotYet('it is still sending heartbeats');
  });
}

/** Resolves when every healthy broker is unfenced, and in the ISR of each partition whose leader it can reach. */
export async function recovered(nodes: TestNodes): Promise<void> {
  await nodes.until('the brokers to recover', () => {
    const { image, network, connected } = nodes;
    const fenced = connected.filter(({ id }) => image.brokers.get(id)?.fenced !== false);
    if (fenced.length > 0) return new NotYet(`broker ${listText(fenced.map(({ id }) => id))} is still fenced`);
    const healthy = connected.flatMap(({ id, disk }) => (disk.isFull ? [] : [id]));
    for (const { name, partitions } of image.topics.values()) {
      for (const { partitionId, leader, replicas, isr } of partitions) {
        const followers = replicas.filter((id) => healthy.includes(id) && !network.isCut(id, leader));
        const isDue = healthy.includes(leader) || (leader < 0 && followers.length === replicas.length);
        const missing = isDue ? followers.filter((id) => leader < 0 || !isr.includes(id)) : [];
        if (missing.length > 0)
          return new NotYet(`broker ${listText(missing)} is not in sync for ${name}-${partitionId}`);
      }
    }
    return true;
  });
  await nodes.published();
}
