/** Two test clusters, and mirrors between them with short intervals. */
import { afterAll, afterEach, expect } from 'vitest';
import { cutOver } from '../../../../src/addons/mirror/cutover.ts';
import { Mirror } from '../../../../src/addons/mirror/mirror.ts';
import { EVERYTHING, type MirrorOptions } from '../../../../src/addons/mirror/settings.ts';
import { commitOffsets, fetchOffsets } from '../../../../src/client/admin/committed-offsets.ts';
import { ClusterClient } from '../../../../src/client/cluster/cluster-client.ts';
import { Coordinators } from '../../../../src/client/cluster/coordinator.ts';
import { type ClusterOptions, startCluster } from '../../../../src/entry/testing.ts';
import { nodeRuntime } from '../../../../src/runtime/node/node-runtime.ts';
import { TIMEOUT_MS, valuesOf } from '../../testing/support/shared-cluster.ts';

async function startSide(options: ClusterOptions) {
  const cluster = await startCluster({ timeoutMs: TIMEOUT_MS, ...options });
  const clients: ClusterClient[] = [];
  const connect = () => {
    const client = new ClusterClient({
      runtime: nodeRuntime,
      settings: { bootstrapServers: cluster.bootstrapServers },
    });
    clients.push(client);
    return client;
  };
  return {
    cluster,
    connect,
    values: async (topic = 'orders') => valuesOf(await cluster.read(topic)),
    async commit(group: string, offset: number, topic = 'orders') {
      const outcomes = await commitOffsets(new Coordinators(connect()), group, [{ topic, partition: 0, offset }]);
      expect(outcomes.get(`${topic}-0`)?.error).toBeNull();
    },
    /** Returns what the group has left to read in partition 0. */
    async unread(group: string, topic = 'orders') {
      const client = connect();
      const start = (await fetchOffsets(client, new Coordinators(client), group)).get(`${topic}-0`)?.offset;
      if (start === undefined) return 'no commit';
      return valuesOf((await cluster.read(topic, { partition: 0 })).filter(({ offset }) => offset >= start));
    },
    async reset() {
      for (const client of clients.splice(0)) client.close();
      await cluster.reset();
    },
  };
}

export async function twoClusters(options: ClusterOptions = {}) {
  const [source, target] = await Promise.all([startSide(options), startSide(options)]);
  const running: { stop(): Promise<unknown> }[] = [];
  afterEach(async () => {
    await Promise.allSettled(running.splice(0).map((one) => one.stop()));
    await Promise.all([source.reset(), target.reset()]);
  });
  afterAll(() => Promise.all([source.cluster.stop(), target.cluster.stop()]));

  /** Stops it after the test, before the clusters are reset. */
  function whileRunning<Handle extends (typeof running)[number]>(handle: Handle) {
    running.push(handle);
    return handle;
  }

  function start(more: Partial<MirrorOptions> = {}, [from, to] = [source, target] as const) {
    const lines: string[] = [];
    const mirror = new Mirror({
      ...{ name: 'default', source: from.connect(), target: to.connect(), selection: EVERYTHING },
      intervals: { commitMs: 10, syncMs: 50, refreshMs: 100 },
      report: (line) => lines.push(line),
      ...more,
    });
    const done = mirror.run();
    done.catch(() => {});
    const handle = {
      done,
      output: () => lines.join('\n'),
      stop: () => Object.assign(mirror, { isStopping: true }) && done,
      async cutOver(timeoutMs = TIMEOUT_MS, onWaiting = (_: string) => {}, isCancelled = () => false) {
        await to.cluster.waitForRecords('_kts-mirror.default', 1);
        return cutOver(to.connect(), { name: 'default', quietMs: 0, timeoutMs, onWaiting, isCancelled });
      },
    };
    return whileRunning(handle);
  }

  return { source, target, start, whileRunning };
}
