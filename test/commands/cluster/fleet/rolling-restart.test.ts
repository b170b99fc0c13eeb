/** A rolling restart over nodes that exist only here: the order, the waits, and the ends that stop it. */
import { describe, expect, it } from 'vitest';
import { type FleetNode, parseFleet } from '../../../../src/commands/cluster/fleet/cluster-file.ts';
import type { NodeOutcome } from '../../../../src/commands/cluster/fleet/fleet-nodes.ts';
import {
  nextNode,
  type RollingWork,
  rollingRestart,
  unrest,
} from '../../../../src/commands/cluster/fleet/rolling-restart.ts';
import type { ClusterStatus, NodeStatus } from '../../../../src/commands/cluster/status.ts';

const { nodes: NODES } = parseFleet(
  `node id=1 host=h1 dir=/a
node id=2 host=h2 dir=/a
node id=3 host=h3 dir=/a
node id=4 host=h4 dir=/a roles=broker`,
  'a.conf',
);

/** A cluster whose brokers need some looks until their replicas are back, under a clock that only waits move. */
class World {
  readonly events: string[] = [];
  readonly down = new Set<number>();
  active = 1;
  nowMs = 0;
  looksUntilInSync = 3;
  behind = 0;
  isAskedToStop = false;

  look(): ClusterStatus {
    const lacking = this.behind > 0 ? this.behind-- : 0;
    return {
      clusterId: 'c',
      nodes: NODES.map((node): NodeStatus => {
        const quorum = node.id === this.active ? 'leader' : node.roles === 'both' ? 'voter' : undefined;
        return { node, pid: 1, state: this.down.has(node.id) ? 'stopped' : 'ready', quorum, leads: 0 };
      }),
      underReplicated: lacking,
      leaderless: 0,
      caughtUpVoters: new Set([1, 2, 3]),
    };
  }

  work(changes: Partial<RollingWork> = {}): RollingWork {
    const outcome = (node: FleetNode, word: NodeOutcome['word']): NodeOutcome => {
      this.events.push(`${word} ${node.id}`);
      return { node, word, pid: 1, why: undefined };
    };
    return {
      look: async () => this.look(),
      stop: async (node) => {
        if (this.behind > 0) this.events.push('too early');
        this.down.add(node.id);
        if (this.active === node.id) this.active = (node.id % 3) + 1;
        return outcome(node, 'stopped');
      },
      start: async (node) => {
        this.down.delete(node.id);
        this.behind = this.looksUntilInSync;
        return outcome(node, 'started');
      },
      say: () => undefined,
      nowMs: () => this.nowMs,
      wait: async (ms) => {
        this.nowMs += ms;
      },
      isAskedToStop: () => this.isAskedToStop,
      timeoutMs: 60_000,
      ...changes,
    };
  }
}

const steps = (...ids: readonly number[]) => ids.flatMap((id) => [`stopped ${id}`, `started ${id}`]);

describe('a rolling restart', () => {
  it('takes brokers first and the active controller last, each when all replicas are back', async () => {
    const world = new World();
    await rollingRestart(NODES, world.work());
    expect(world.events).toEqual(steps(4, 2, 3, 1));
  });

  it('touches nothing while a node is missing', async () => {
    const world = new World();
    world.down.add(3);
    await expect(rollingRestart(NODES, world.work())).rejects.toMatchObject({
      message: 'no node was restarted: node 3 is stopped',
      exitCode: 4,
    });
    expect(world.events).toEqual([]);
  });

  it('stops at a node that does not come back, and names the others', async () => {
    const world = new World();
    const work = world.work();
    const start: RollingWork['start'] = async (node) => {
      const outcome = await work.start(node);
      if (node.id === 2) world.down.add(2);
      return outcome;
    };
    await expect(rollingRestart(NODES, { ...work, start })).rejects.toMatchObject({
      message: 'node 2 on h2 did not come back: node 2 is stopped; not restarted: 1, 3',
      hint: expect.stringContaining('h2:/a/logs/server.log'),
      exitCode: 6,
    });
    expect(world.events).toEqual(steps(4, 2));
  });

  it('stops at a host that is lost in the middle', async () => {
    const world = new World();
    const lost: RollingWork['start'] = async (node) => ({ node, word: 'unreached', pid: undefined, why: 'timed out' });
    await expect(rollingRestart(NODES, world.work({ start: lost }))).rejects.toThrow(
      'node 4 on h4 did not come back: h4: cannot be reached: timed out; not restarted: 1, 2, 3',
    );
  });

  it('ends after a whole node when it is asked to stop', async () => {
    const world = new World();
    const isAskedToStop = () => world.events.length > 0;
    await expect(rollingRestart(NODES, world.work({ isAskedToStop }))).rejects.toThrow('not restarted: 1, 2, 3');
    expect(world.events).toEqual(steps(4));
    expect(world.down.size).toBe(0);
  });

  it('restarts none when it is asked to stop before the first', async () => {
    const world = new World();
    world.isAskedToStop = true;
    await expect(rollingRestart(NODES, world.work())).rejects.toThrow('not restarted: 1, 2, 3, 4');
    expect(world.events).toEqual([]);
  });

  it('waits for controllers that lag, and for leaders', () => {
    const status = new World().look();
    expect(unrest(status)).toEqual([]);
    expect(unrest({ ...status, caughtUpVoters: new Set([1, 2]), leaderless: 1, underReplicated: 2 })).toEqual([
      '2 partitions lack replicas in sync',
      '1 partition has no leader',
      'controller 3 has not caught up',
    ]);
    expect(unrest({ ...status, underReplicated: undefined })).toEqual(['no broker answers from here']);
  });

  it('chooses again when the active controller has changed', () => {
    const left = NODES.filter(({ id }) => id === 1 || id === 3);
    expect(nextNode(left, 3)?.id).toBe(1);
    expect(nextNode(left, 1)?.id).toBe(3);
    expect(nextNode(left, undefined)?.id).toBe(1);
    expect(nextNode([], 1)).toBeUndefined();
  });
});
