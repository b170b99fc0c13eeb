/** `--dry-run` for the tools that write test records. */
import { counted } from '../../base/plural.ts';
import type { ClusterClient } from '../../client/cluster/cluster-client.ts';
import { topicNameProblem } from '../../protocol/topic-name.ts';
import { usageError } from '../command-error.ts';
import type { Shown } from '../show/shown.ts';

export class LoadPreview {
  readonly text: string;
  readonly shown: Shown;

  /** Checks that the cluster responds, and closes its client. `records` is infinite for a tool that runs until stopped. */
  static async of(cluster: ClusterClient, topic: string, records: number): Promise<LoadPreview> {
    try {
      const preview = new LoadPreview(String(cluster.settings.bootstrapServers), topic, records);
      await cluster.refresh([]);
      return preview;
    } finally {
      cluster.close();
    }
  }

  private constructor(bootstrap: string, topic: string, records: number) {
    const problem = topicNameProblem(topic);
    if (problem !== null) throw usageError(`invalid topic name '${topic}'`, problem);
    const isLimited = Number.isFinite(records);
    const amount = isLimited ? counted(records, 'record') : 'an unlimited number of records';
    this.text = `Would send ${amount} to topic ${topic} at ${bootstrap}.`;
    this.shown = { data: { dryRun: true, topic, records: isLimited ? records : null }, sheets: [] };
  }
}
