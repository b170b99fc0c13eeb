import { describe, expect, it } from 'vitest';
import { ZERO_UUID } from '../../src/base/uuid.ts';
import { errorName } from '../../src/protocol/error-codes.ts';
import type { AddVoterRequest, RaftResponse } from '../../src/raft/messages.ts';
import { LineLogger } from '../storage/support.ts';
import { directoryIdOf, endpointOf, type Member, QuorumWorld, type WorldOptions } from './quorum-world.ts';

async function started(options: Partial<WorldOptions> = {}): Promise<QuorumWorld> {
  const world = new QuorumWorld({ seed: 1, voters: 3, prompt: true, ...options });
  world.startAll();
  await world.heal(10_000);
  return world;
}

function leaderOf(world: QuorumWorld): Member {
  const leader = world.leader();
  if (leader === null) throw new Error('nobody leads');
  return leader;
}

function write(member: Member, text: string): void {
  member.node.scheduleAppend(member.node.leaderAndEpoch().epoch, [Buffer.from(text)]);
}

function isolate(world: QuorumWorld, id: number): void {
  for (const other of world.members.keys()) world.cut.add(`${id}>${other}`).add(`${other}>${id}`);
}

describe('three voters', () => {
  it('commit what two of them have', async () => {
    const world = await started();
    const leader = leaderOf(world);
    const third = world.up.find(({ id }) => id !== leader.id) as Member;
    isolate(world, third.id);
    write(leader, 'a');
    await world.run(300);
    expect(leader.watcher.state).toEqual(['a']);
    expect(third.watcher.state).toEqual([]);
    await world.heal(10_000);
    expect(third.watcher.state).toEqual(['a']);
  });

  it('drop what an isolated leader wrote and keep what the majority committed', async () => {
    const world = await started();
    const old = leaderOf(world);
    isolate(world, old.id);
    write(old, 'never');
    write(old, 'committed');
    await world.run(6_000);
    const fresh = leaderOf(world);
    expect(fresh.id).not.toBe(old.id);
    expect(old.node.leaderAndEpoch().leaderId, 'check quorum').toBe(-1);
    write(fresh, 'a');
    await world.run(200);
    await world.heal(10_000);
    for (const member of world.up) expect(member.watcher.state).toEqual(['a']);
  });

  it("elect a new leader immediately when the leader's process exits", async () => {
    const world = await started();
    const leader = leaderOf(world);
    world.crash(leader.id);
    await world.run(400);
    expect(leaderOf(world).id).not.toBe(leader.id);
  });

  it('transfer leadership when the leader stops', async () => {
    const world = await started({ prompt: false });
    const leader = leaderOf(world);
    const closing = leader.node.close();
    await world.run(200);
    await closing;
    leader.isUp = false;
    expect(leaderOf(world).id).not.toBe(leader.id);
  });

  it.each([true, false])(
    'do not delay a stopping leader once they have exited (fast detection: %s)',
    async (prompt) => {
      const world = await started({ prompt });
      const leader = leaderOf(world);
      for (const { id } of world.up) if (id !== leader.id) world.crash(id);
      await world.run(100);
      let isClosed = false;
      const closing = leader.node.close().then(() => {
        isClosed = true;
      });
      await world.run(300);
      expect(isClosed).toBe(true);
      await closing;
    },
  );

  it('receive commits while their disk is full, but do not count until the data is written', async () => {
    const world = await started();
    const leader = leaderOf(world);
    const [full, other] = world.up.filter(({ id }) => id !== leader.id) as [Member, Member];
    full.log.isFull = true;
    for (const text of ['a', 'b', 'c']) {
      write(leader, text);
      await world.run(300);
    }
    expect(full.watcher.state).toEqual(['a', 'b', 'c']);
    isolate(world, other.id);
    write(leader, 'd');
    await world.run(300);
    expect(leader.watcher.state).toEqual(['a', 'b', 'c']);
    full.log.isFull = false;
    await world.run(1_000);
    expect([leader.watcher.state.at(-1), full.watcher.state.at(-1)]).toEqual(['d', 'd']);
  });

  it('receive commits while their sync hangs, and do not count meanwhile', async () => {
    const world = await started();
    const leader = leaderOf(world);
    const [stuck, other] = world.up.filter(({ id }) => id !== leader.id) as [Member, Member];
    stuck.log.isStuck = true;
    write(leader, 'a');
    await world.run(6_000);
    write(leader, 'b');
    await world.run(1_000);
    expect(stuck.watcher.state).toEqual(['a', 'b']);
    isolate(world, other.id);
    write(leader, 'c');
    await world.run(1_000);
    expect(leader.watcher.state).toEqual(['a', 'b']);
  });

  it('deliver committed records as soon as a full disk has written them', async () => {
    const world = await started();
    const leader = leaderOf(world);
    const full = world.up.find(({ id }) => id !== leader.id) as Member;
    isolate(world, full.id);
    write(leader, 'a');
    await world.run(300);
    full.log.isFull = true;
    full.log.canReadWhatWaits = false;
    world.cut.clear();
    await world.run(4_000);
    expect(full.node.highWatermark(), 'it knows that it is committed').toBe(leader.node.highWatermark());
    expect(full.watcher.state).toEqual([]);
    // It receives nothing further.
    isolate(world, full.id);
    full.log.isFull = false;
    await world.run(250);
    expect(full.watcher.state).toEqual(['a']);
  });

  it("elect a new leader when the leader's disk stalls", async () => {
    const world = await started();
    const leader = leaderOf(world);
    leader.log.isStuck = true;
    write(leader, 'a');
    await world.run(8_000);
    const fresh = leaderOf(world);
    expect(fresh.id).not.toBe(leader.id);
    write(fresh, 'b');
    await world.run(300);
    expect(fresh.watcher.state.at(-1)).toBe('b');
  });

  it('make no blocking write while their sync hangs, and follow the new leader meanwhile', async () => {
    const world = await started();
    const stuck = leaderOf(world);
    const stored = () => String([...stuck.files.content].find(([path]) => path.endsWith('quorum-state'))?.[1]);
    const before = stored();
    stuck.log.isStuck = true;
    write(stuck, 'a');
    await world.run(8_000);
    expect(stuck.node.leaderAndEpoch()).toEqual(leaderOf(world).node.leaderAndEpoch());
    expect(leaderOf(world).id).not.toBe(stuck.id);
    expect([stored(), before]).toEqual([before, expect.stringContaining('leaderEpoch')]);
  });

  it('do not disrupt a leader that one of them cannot reach', async () => {
    const world = await started({ prompt: false });
    const leader = leaderOf(world);
    const deaf = world.up.find(({ id }) => id !== leader.id) as Member;
    const { epoch } = leader.node.leaderAndEpoch();
    world.cut.add(`${leader.id}>${deaf.id}`);
    await world.run(20_000);
    expect(leader.node.leaderAndEpoch()).toEqual({ leaderId: leader.id, epoch });
  });
});

describe('snapshots from the leader', () => {
  it('catch up a voter that is behind the log start offset', async () => {
    const world = await started({ dynamic: true, retentionBytes: 0 });
    const leader = leaderOf(world);
    const late = world.up.find(({ id }) => id !== leader.id) as Member;
    world.crash(late.id);
    for (const text of ['a', 'b', 'c']) {
      write(leader, text);
      await world.run(100);
      const { epoch } = leader.node.leaderAndEpoch();
      const values = leader.watcher.state.map((value) => Buffer.from(value));
      await leader.node.createSnapshot({ endOffset: leader.watcher.next, epoch }, 0, values);
    }
    await world.run(60_100);
    expect(leader.log.startOffset()).toBeGreaterThan(0);
    await world.heal(10_000);
    expect(late.log.startOffset()).toBe(leader.log.startOffset());
    expect(late.watcher.state).toEqual(['a', 'b', 'c']);
    expect(
      late.node.voters().map(({ id }) => id),
      'the voters of the snapshot',
    ).toEqual([1, 2, 3]);
  });
});

describe('membership', () => {
  async function request(world: QuorumWorld, response: RaftResponse | Promise<RaftResponse>): Promise<string> {
    let name = 'no answer';
    void Promise.resolve(response).then((one) => {
      name = errorName(one.errorCode);
    });
    await world.run(300);
    return name;
  }

  function addition(id: number): AddVoterRequest {
    const voter = { id, directoryId: directoryIdOf(id) };
    return {
      kind: 'addVoter',
      clusterId: 'c',
      voter,
      endpoints: [endpointOf(id)],
      timeoutMs: 2_000,
      ackWhenCommitted: true,
    };
  }

  it('adds a replica that has caught up, once, and removes it again', async () => {
    const world = await started({ dynamic: true });
    const { node } = leaderOf(world);
    expect(await request(world, node.handle(addition(4))), 'nobody is there').toBe('REQUEST_TIMED_OUT');
    world.add(4);
    world.start(4);
    await world.heal(5_000);
    expect(await request(world, node.handle(addition(4)))).toBe('NONE');
    await world.heal(5_000);
    for (const member of world.up) expect(member.node.voters().map(({ id }) => id)).toEqual([1, 2, 3, 4]);
    expect(await request(world, node.handle(addition(4)))).toBe('DUPLICATE_VOTER');
    const voter = { id: 4, directoryId: directoryIdOf(4) };
    const wrong = { id: 4, directoryId: directoryIdOf(5) };
    expect(await request(world, node.handle({ kind: 'removeVoter', clusterId: 'c', voter: wrong }))).toBe(
      'VOTER_NOT_FOUND',
    );
    expect(await request(world, node.handle({ kind: 'removeVoter', clusterId: 'c', voter }))).toBe('NONE');
    expect(node.describeQuorum()?.observers.map(({ replicaId }) => replicaId)).toEqual([4]);
  });

  it('counts only the durable data of an observing controller, which may become a voter at any time', async () => {
    const world = await started({ dynamic: true });
    const leader = leaderOf(world);
    const joining = world.add(4);
    world.start(4);
    await world.heal(5_000);
    joining.log.isStuck = true;
    write(leader, 'a');
    await world.run(500);
    expect(joining.log.endOffset(), 'it has it').toBe(leader.log.endOffset());
    expect(leader.node.describeQuorum()?.observers).toMatchObject([
      { replicaId: 4, logEndOffset: joining.log.durable },
    ]);
    expect(joining.log.durable).toBeLessThan(leader.log.endOffset());
  });

  it('makes a removed leader resign once the removal is committed', async () => {
    const world = await started({ dynamic: true });
    const leader = leaderOf(world);
    const voter = { id: leader.id, directoryId: directoryIdOf(leader.id) };
    expect(await request(world, leader.node.handle({ kind: 'removeVoter', clusterId: 'c', voter }))).toBe('NONE');
    await world.heal(10_000);
    expect(leaderOf(world).id).not.toBe(leader.id);
    expect(leader.node.voters().map(({ id }) => id)).not.toContain(leader.id);
  });

  it.each([true, false])(
    're-elects a removed leader if only its log has the removal (fast detection: %s)',
    async (prompt) => {
      const world = await started({ voters: 2, dynamic: true, prompt });
      const leader = leaderOf(world);
      const other = world.up.find(({ id }) => id !== leader.id) as Member;
      isolate(world, leader.id);
      const voter = { id: leader.id, directoryId: directoryIdOf(leader.id) };
      const removal = { kind: 'removeVoter', clusterId: 'c', voter } as const;
      expect(await request(world, leader.node.handle(removal))).toBe('no answer');
      world.crash(leader.id);
      expect(other.node.voters(), 'the other one does not know').toHaveLength(2);
      await world.heal(60_000);
      await world.run(1_000);
      expect(leaderOf(world).id).toBe(other.id);
      for (const { node } of world.up) expect(node.voters().map(({ id }) => id)).toEqual([other.id]);
    },
  );

  it('does not elect a removed voter that is started first', async () => {
    const world = await started({ dynamic: true });
    const leader = leaderOf(world);
    const voter = { id: 1, directoryId: directoryIdOf(1) };
    expect(await request(world, leader.node.handle({ kind: 'removeVoter', clusterId: 'c', voter }))).toBe('NONE');
    await world.heal(10_000);
    for (const id of [1, 2, 3]) world.crash(id);
    world.start(1);
    await world.run(500);
    const { epoch } = world.member(1).node.leaderAndEpoch();
    await world.heal(10_000);
    expect(leaderOf(world).id).not.toBe(1);
    expect(leaderOf(world).node.leaderAndEpoch().epoch).toBe(epoch + 1);
  });

  it('makes a leader resign if its only other voter is gone', async () => {
    const world = await started({ voters: 1, dynamic: true, prompt: false });
    world.add(2);
    world.start(2);
    await world.run(60_000);
    const { node } = leaderOf(world);
    expect(await request(world, node.handle(addition(2)))).toBe('NONE');
    expect(node.leaderAndEpoch().leaderId).toBe(1);
    world.crash(2);
    await world.run(4_000);
    expect(node.leaderAndEpoch().leaderId).toBe(-1);
    await world.heal(10_000);
  });

  it('reverts voter changes that were never committed', async () => {
    const world = await started({ dynamic: true });
    world.add(4);
    world.start(4);
    await world.heal(5_000);
    const leader = leaderOf(world);
    const response = leader.node.handle(addition(4));
    isolate(world, leader.id);
    expect(await request(world, response)).toBe('no answer');
    expect(leader.node.voters()).toHaveLength(4);
    await world.run(6_000);
    await world.heal(10_000);
    for (const member of world.up) expect(member.node.voters()).toHaveLength(3);
  });

  it('auto-joins if enabled, also replacing a lost directory', async () => {
    const world = await started({ dynamic: true });
    world.add(4);
    world.start(4, { autoJoin: true });
    await world.run(8_000);
    for (const member of world.up) expect(member.node.voters().map(({ id }) => id)).toEqual([1, 2, 3, 4]);
    world.crash(4);
    world.add(4);
    world.start(4, { autoJoin: true, directoryId: directoryIdOf(9) });
    await world.run(20_000);
    const voters = leaderOf(world).node.voters();
    expect(voters.find(({ id }) => id === 4)?.directoryId).toBe(directoryIdOf(9));
  });

  it('logs once why it cannot join', async () => {
    const world = await started({ dynamic: true });
    const logger = new LineLogger();
    world.add(4);
    world.start(4, { autoJoin: true, logger, localEndpoints: [{ name: 'CONTROLLER', host: 'nowhere', port: 99 }] });
    await world.run(20_000);
    const warnings = logger.lines.filter((line) => line.includes('is not a voter yet'));
    expect(warnings).toEqual([expect.stringContaining('CONTROLLER://nowhere:99')]);
  });

  it('follows a voter to its new listener', async () => {
    const world = await started({ dynamic: true });
    const moved = world.up.find(({ id }) => id !== leaderOf(world).id) as Member;
    world.crash(moved.id);
    world.start(moved.id, { localEndpoints: [{ ...endpointOf(moved.id), host: 'elsewhere' }] });
    await world.run(8_000);
    const voter = leaderOf(world)
      .node.voters()
      .find(({ id }) => id === moved.id);
    expect(voter?.endpoints[0]?.host).toBe('elsewhere');
  });

  it('upgrades to a dynamic quorum online once every voter has reported its directory', async () => {
    const world = await started({ prompt: false });
    const { node } = leaderOf(world);
    const { epoch } = node.leaderAndEpoch();
    expect(() => node.upgradeKraftVersion(epoch, 1)).toThrow(/has reported its directory id/);
    await world.run(7_000);
    node.upgradeKraftVersion(epoch, 1);
    await world.heal(5_000);
    for (const member of world.up) {
      expect(member.node.kraftVersion()).toBe(1);
      expect(member.node.voters().map(({ directoryId }) => directoryId)).not.toContain(ZERO_UUID);
    }
    world.crash(leaderOf(world).id);
    await world.heal(10_000);
  });
});
