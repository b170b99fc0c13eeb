/** `kts replicas`: shows the replicas of a partition side by side. */
import { QuorumWatch, quorumGaps } from '../../admin/cluster/quorum-watch.ts';
import { summarizeGaps } from '../../admin/completeness/gap-summary.ts';
import { describeReplicas, type PartitionReplicas } from '../../admin/replicas/describe-replicas.ts';
import { rejectHiddenTopic } from '../../admin/topics/hidden-topic.ts';
import { Command } from '../../cli/command.ts';
import { usageError } from '../../cli/command-error.ts';
import { connectAdmin } from '../../cli/connection/connect.ts';
import { reportGapsInAnyMode } from '../../cli/errors/report-gaps.ts';
import type { Shown } from '../../cli/show/shown.ts';
import { checkPartition } from '../../cli/topics/check-partition.ts';
import { noSuchTopic } from '../../cli/topics/select.ts';
import { listTopics } from '../../client/admin/topics.ts';
import type { ClusterClient } from '../../client/cluster/cluster-client.ts';
import type { PartitionView } from '../../client/cluster/metadata.ts';
import { isTopicName } from '../../client/topic-name.ts';
import { replicasTable } from './options.ts';
import { csvSheet, sideBySideSheet } from './sheets.ts';

/** Long enough for a verdict on the quorum. A watch does not wait for one. */
const QUORUM_WAIT_MS = 12_000;

export default class Replicas extends Command<PartitionReplicas> {
  static readonly table = replicasTable;
  static readonly isReadOnly = true;

  async run(): Promise<PartitionReplicas> {
    const { context, options } = this;
    const topic = options.value('topic');
    if (!topic) throw usageError('missing topic name', 'usage: kts replicas TOPIC [--partition N]');
    if (!isTopicName(topic)) throw usageError(`invalid topic name '${topic}'`, 'name one topic, without wildcards');
    const partition = options.integerOrDefault('partition');
    const cluster = await connectAdmin(context, options, '', {}, 'kts-replicas');
    try {
      const view = await findPartition(cluster, topic, partition);
      const [described, quorum] = await Promise.all([
        describeReplicas(cluster, topic, view),
        new QuorumWatch(cluster).sample(options.has('watch') ? undefined : QUORUM_WAIT_MS),
      ]);
      // Without a controller, the leader and the ISR in the metadata are frozen.
      const frozen = quorumGaps(quorum).filter(({ reason }) => reason === 'no-controller' || reason === 'pending');
      const gaps = [...described.gaps, ...frozen];
      reportGapsInAnyMode(this, gaps);
      return { ...described, gaps };
    } finally {
      cluster.close();
    }
  }

  render(): void {}

  override async show(result: PartitionReplicas): Promise<Shown> {
    const data = { ...result, gaps: summarizeGaps(result.gaps) };
    return { data, sheets: [sideBySideSheet(result)], csv: csvSheet(result) };
  }
}

async function findPartition(cluster: ClusterClient, topic: string, partition: number): Promise<PartitionView> {
  await cluster.refresh([topic]);
  const partitions = cluster.metadata.topic(topic)?.partitions ?? [];
  if (partitions.length === 0) {
    await rejectHiddenTopic(cluster, topic);
    const names = (await listTopics(cluster)).map(({ name }) => name);
    throw noSuchTopic(topic, names);
  }
  checkPartition(topic, partition, partitions.length);
  return partitions[partition] as PartitionView;
}
