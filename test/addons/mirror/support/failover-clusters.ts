/** Two test clusters, and the steps with which tests interrupt a mirror and inspect it. */
import { mirrorStatus } from '../../../../src/addons/mirror/inspect/status.ts';
import { eventually } from '../../testing/support/shared-cluster.ts';
import { twoClusters } from './two-clusters.ts';

export async function failoverClusters() {
  const { source, target, start } = await twoClusters();
  const problems = async () =>
    (await mirrorStatus(source.connect(), target.connect(), 'default')).problems.map(({ text }) => text).join('\n');
  const denyFetch = (topic: string) =>
    source.cluster.addFault({ api: 'Fetch', topic, error: 'TOPIC_AUTHORIZATION_FAILED' });

  async function copyAndStop(count: number, topic = 'orders') {
    const mirror = start();
    await target.cluster.waitForRecords(topic, count);
    await mirror.stop();
  }

  /** A new group shows when the mirror has made a whole pass. */
  async function afterPass() {
    for (const group of ['first', 'second']) {
      await source.commit(group, 0);
      await eventually(() => target.unread(group)).not.toBe('no commit');
    }
  }

  return { source, target, start, problems, denyFetch, copyAndStop, afterPass };
}
