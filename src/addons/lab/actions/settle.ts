/**
 * Waits until the cluster has done everything that its faults allow. Every action ends with this wait, so that the next
 * one finds the same state on a fast machine and on a slow one.
 */
import type { Partition } from '../../../broker/partition/partition.ts';
import { failOver } from '../../testing/events/brokers.ts';
import type { TestNode } from '../../testing/nodes/test-node.ts';
import { NotYet } from '../../testing/nodes/test-nodes.ts';
import type { Stage } from './stage.ts';

export async function settle(stage: Stage): Promise<void> {
  await quorumSettled(stage);
  if (stage.hasQuorum) await brokersSettled(stage);
  await followersReach(stage, 'log end offset', (leader) => {
    const { logEndOffset } = leader.log;
    return (id) =>
      leader.followers.some((follower) => follower.brokerId === id && follower.logEndOffset >= logEndOffset) &&
      (leader.isr.includes(id) || !stage.hasQuorum);
  });
  await followersReach(stage, 'high watermark', ({ topic, id: partition, log: { highWatermark } }) => {
    const replicaOn = (id: number) => stage.node(id).broker.services.replicas.get(topic, partition);
    return (id) => (replicaOn(id)?.log.highWatermark ?? highWatermark) >= highWatermark;
  });
  if (stage.hasQuorum) await quorumSettled(stage);
}

/** A leader without a majority has resigned. With a majority, every live node follows its leader and has the metadata. */
async function quorumSettled(stage: Stage): Promise<void> {
  const { nodes } = stage;
  const isActive = ({ state, parts }: TestNode) => state === 'running' && parts.controller?.controller.isActive;
  await nodes.until('the quorum', () => {
    const active = nodes.controllers.filter(isActive);
    const deposed = active.find(({ id }) => !stage.hasQuorum || !stage.isLive(id));
    if (deposed !== undefined) return new NotYet(`controller ${deposed.id} has not resigned`);
    if (!stage.hasQuorum) return true;
    const raft = active[0]?.parts.quorum.raft;
    if (raft === undefined) return new NotYet('it has no leader');
    const isCurrent = ({ state, parts: { quorum, broker } }: TestNode) =>
      state === 'running' &&
      quorum.raft.leaderAndEpoch().leaderId === raft.nodeId &&
      quorum.raft.highWatermark() >= raft.highWatermark() &&
      (broker?.services.image() ?? quorum.loader.image).offset >= nodes.image.offset;
    const late = stage.all.find((node) => stage.isLive(node.id) && !isCurrent(node));
    return late === undefined || new NotYet(`node ${late.id} has not caught up`);
  });
}

/** Exactly the brokers that are killed or cut off are fenced. */
async function brokersSettled(stage: Stage): Promise<void> {
  const { nodes } = stage;
  const isFenced = (id: number) => nodes.image.brokers.get(id)?.fenced !== false;
  for (const { id } of nodes.brokers) {
    if (stage.isLive(id)) await nodes.until(`broker ${id}`, () => !isFenced(id) || new NotYet('it is still fenced'));
    else if (!isFenced(id)) await failOver(nodes, id);
  }
  await nodes.published();
}

/** `goalOf` fixes each partition's goal first, so that the wait ends although another client keeps writing. */
async function followersReach(
  stage: Stage,
  what: string,
  goalOf: (leader: Partition) => (follower: number) => boolean,
): Promise<void> {
  const { nodes } = stage;
  const goals = stage.leaders().map((leader) => ({ leader, isReached: goalOf(leader) }));
  for (const { leader, isReached } of goals) {
    // Without a quorum, a broker that has been cut off cannot learn who leads.
    const followers = (stage.hasQuorum ? leader.assigned : leader.isr).filter(
      (id) =>
        id !== leader.leader &&
        stage.canFetch(id, leader.topic) &&
        stage.node(id).broker.services.replicas.get(leader.topic, leader.id)?.leaderEpoch === leader.leaderEpoch,
    );
    await nodes.until(`the replication of ${leader.log.name}`, () => {
      const late = leader.isLeader && !leader.isClosed ? followers.find((id) => !isReached(id)) : undefined;
      return late === undefined || new NotYet(`broker ${late} has not reached the leader's ${what}`);
    });
  }
}
