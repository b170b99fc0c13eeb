/** Fixed seeds of the simulation of state. `npm run simulate -- state --runs 500` runs more. */
import { afterEach, describe, expect, it, vi } from 'vitest';
import { fetchOffsets } from '../../../src/client/admin/committed-offsets.ts';
import { Coordinators } from '../../../src/client/cluster/coordinator.ts';
import { Consumer } from '../../../src/client/consumer/consumer.ts';
import { OffsetSpec, requireOffsets } from '../../../src/client/offsets.ts';
import { Restorer } from '../../../src/client/state/restorer.ts';
import { TaskWork } from '../../../src/client/state/task-work.ts';
import { PartitionWork } from '../../../src/client/worker/partition-work.ts';
import { outside } from '../../support/sim/outside.ts';
import { expectSeedsToPass, SEEDS_TIMEOUT_MS } from '../expect-seeds.ts';
import { SEARCH_TIMEOUT_MS } from '../seed-search.ts';
import { runStateSeed } from './scenario.ts';

const [ONE, TWO] = [['in'], ['in', 'other']];
/** A planted bug shows in many seeds, and the search ends at the first. */
const SEARCHED_SEEDS = Array.from({ length: 40 }, (_, index) => String(index + 1));

afterEach(() => vi.restoreAllMocks());

it.each([{ topics: ONE }, { topics: TWO }])(
  "the output equals the model's with $topics",
  { timeout: SEEDS_TIMEOUT_MS },
  ({ topics }) => expectSeedsToPass(['1', '2', '3', '4'], (seed) => runStateSeed(seed, { topics })),
);

describe('the comparison detects', { timeout: SEARCH_TIMEOUT_MS }, () => {
  const expectFailure = (topics: readonly string[]) =>
    outside(() => {
      const differs = (seed: string) => runStateSeed(seed, { topics }).failure?.includes('differs from the model');
      expect(SEARCHED_SEEDS.some(differs)).toBe(true);
    });

  it('a restore that does not wait for the previous owner', () => {
    let latest: Consumer;
    vi.spyOn(Consumer.prototype, 'committed').mockImplementation(async function (this: Consumer, partitions) {
      const offsets = await fetchOffsets(this.cluster, new Coordinators(this.cluster), 'g', { partitions });
      latest = this;
      return offsets;
    });
    vi.spyOn(Restorer.prototype, 'endOf').mockImplementation(async (partition) => {
      const query = { topic: 'g-changelog', partition, timestamp: OffsetSpec.latest };
      const [end] = (await requireOffsets(latest.cluster, [query], { readCommitted: true })).values();
      return end?.offset as number;
    });
    return expectFailure(ONE);
  });

  it("a commit that includes the state of another topic's unfinished records", () => {
    vi.spyOn(TaskWork.prototype, 'progress').mockImplementation(PartitionWork.prototype.progress);
    return expectFailure(TWO);
  });
});
