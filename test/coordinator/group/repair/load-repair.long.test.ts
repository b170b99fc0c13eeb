/**
 * Compaction never changes a loaded group. Whichever tombstones are missing, a group loads into a consistent state, keeps
 * its live members and continues to work.
 */
import { expect, it } from 'vitest';
import { Seeded } from '../../../../src/base/seeded.ts';
import type { RecordBytes } from '../../../../src/coordinator/coordinator-shard.ts';
import { groupResult } from '../../../../src/coordinator/group/group-context.ts';
import { encodeRecord } from '../../../../src/coordinator/group/group-records.ts';
import { outlineOf } from '../../../../src/coordinator/group/repair/group-outline.ts';
import { compacted, logsOf } from '../../compacted-logs.ts';
import { GROUP_ID, GroupScenario } from '../scenarios/group-scenario.ts';

const FIRST_SEED = 10 * Number(process.env['KTS_TEST_SEED'] ?? 0);
/** Ten consecutive scenarios include every type of group. */
const SEEDS = Array.from({ length: Number(process.env['KTS_TEST_RUNS'] ?? 10) }, (_, run) => FIRST_SEED + run);

/** Returns the loaded group and the warnings about it. */
async function load(scenario: GroupScenario, rewrite: (records: RecordBytes[]) => RecordBytes[]) {
  const { kts } = scenario;
  let log: RecordBytes[] = [];
  kts.rewriteLog = (logs) => {
    log = rewrite(logs.raw(0));
    return logsOf(log);
  };
  await scenario.failOver();
  kts.rewriteLog = undefined;
  const group = await kts.coordinator.write(GROUP_ID, ({ context }) => groupResult(context.groups.get(GROUP_ID)));
  const outline = group && outlineOf(group);
  const members = new Map(outline?.members.map((member) => [member.memberId, member]));
  return {
    log,
    group,
    outline,
    members,
    warnings: kts.warnings.splice(0).filter((line) => !line.includes('no members rejoined')),
  };
}

function expectConsistent({ outline, members }: Awaited<ReturnType<typeof load>>): void {
  if (!outline) return;
  for (const claims of [outline.members.flatMap((member) => member.claims), [...outline.targets.values()].flat()])
    expect(claims).toEqual([...new Set(claims)]);
  expect([...outline.targets.keys()].filter((memberId) => !members.has(memberId))).toEqual([]);
  expect(outline.assignmentEpoch).toBeGreaterThanOrEqual(0);
  expect(outline.members.filter(({ epoch }) => epoch === -1 || epoch > outline.epoch)).toEqual([]);
}

it.each(SEEDS)('loads the compacted and damaged logs of scenario %i', async (seed) => {
  const random = new Seeded(`compaction ${seed}`);
  const scenario = new GroupScenario(seed);
  await scenario.run();
  const intact = await load(scenario, (log) => log);
  expect(intact.warnings).toEqual([]);

  // An earlier group with the same id, of any type, was deleted.
  const earlier = new GroupScenario(random.int(1_000));
  await earlier.run();
  const { log: earlierLog, group: earlierGroup } = await load(earlier, (log) => log);
  const deletion = [
    ...(earlierGroup?.tombstones() ?? []).map(encodeRecord),
    ...earlierLog.map(({ key }) => ({ key, value: null })),
  ];
  const history = [...earlierLog, ...deletion, ...intact.log];

  for (let round = 0; round < 3; round++) {
    const { members, outline } = await load(scenario, () => compacted(history, random));
    expect([members, outline?.targets]).toEqual([intact.members, intact.outline?.targets]);
  }
  for (const loss of [1, 0.7, 0.3]) {
    const damaged = await load(scenario, () => compacted(history, random, loss));
    expectConsistent(damaged);
    expect([...damaged.members.keys()]).toEqual(expect.arrayContaining([...intact.members.keys()]));
    await scenario.runUntil(scenario.steps.length + 20);
    const { warnings } = await load(scenario, (log) => log);
    expect(warnings.filter((line) => !/another type|offsets remain|partition state/.test(line))).toEqual([]);
  }
});
