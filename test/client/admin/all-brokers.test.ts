/** Requests to all brokers while brokers fail or load their groups. */
import { expect, it } from 'vitest';
import { listGroups } from '../../../src/client/admin/groups.ts';
import { UnreachableError } from '../../../src/client/unreachable-error.ts';
import { ErrorCode } from '../../../src/protocol/error-codes.ts';
import { FakeCluster } from '../support/fake-cluster.ts';

const BOOTSTRAP = { bootstrapServers: 'b1:9092,b2:9092,b3:9092' };
const idsOf = (groups: readonly { readonly id: string }[]) => groups.map(({ id }) => id);

it('skips a broker that leaves the cluster during the request', async () => {
  const cluster = new FakeCluster({ brokers: 3 });
  cluster.fate = ({ name, broker }) => {
    if (name !== 'ListGroups' || broker !== 2) return 'answer';
    cluster.kill(2);
    return 'lose';
  };
  expect(idsOf(await cluster.until(listGroups(cluster.view(BOOTSTRAP)), 5_000))).toEqual(['g1', 'g3']);
});

it('waits for a coordinator that is loading its groups', async () => {
  const cluster = new FakeCluster({ brokers: 2 });
  const isLoading = () => cluster.count('ListGroups') < 6;
  cluster.fate = ({ name, broker }) => {
    return name === 'ListGroups' && broker === 2 && isLoading()
      ? { code: ErrorCode.COORDINATOR_LOAD_IN_PROGRESS }
      : 'answer';
  };
  expect(idsOf(await cluster.until(listGroups(cluster.view(BOOTSTRAP)), 5_000))).toEqual(['g1', 'g2']);
});

it('names the unresponsive broker on timeout', async () => {
  const cluster = new FakeCluster({ brokers: 2 });
  cluster.fate = ({ name, broker }) => (name === 'ListGroups' && broker === 2 ? 'lose' : 'answer');
  const view = cluster.view({ ...BOOTSTRAP, apiTimeoutMs: 3_000 });
  const failure = await cluster.until(listGroups(view).catch((error: unknown) => error));
  expect(failure).toBeInstanceOf(UnreachableError);
  expect((failure as Error).message).toBe('broker 2 at b2:9092 does not respond: connection reset');
});

it('names that broker even if the last attempt leaves no time for the others', async () => {
  const cluster = new FakeCluster({ brokers: 2 });
  cluster.fate = ({ name, broker }) => {
    const hangs = broker === 2 || cluster.count('ListGroups') > 2;
    return name === 'ListGroups' && hangs ? 'hang' : 'answer';
  };
  const view = cluster.view({ ...BOOTSTRAP, apiTimeoutMs: 3_000, requestTimeoutMs: 2_800 });
  const failure = await cluster.until(listGroups(view).catch((error: unknown) => error));
  expect((failure as Error).message).toMatch(/^broker 2 at b2:9092 does not respond: no response within 2\d+ ms/);
});
