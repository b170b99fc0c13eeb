/** Reads the silences only when a sample shows that their topic has changed, and keeps them while it is unavailable. */
import type { Snapshot, TopicSnapshot } from '../../../admin/cluster/snapshot.ts';
import { SILENCES_TOPIC } from '../../../admin/topics/internal-topic.ts';
import type { ClusterClient } from '../../../client/cluster/cluster-client.ts';
import type { Examination } from '../examination.ts';
import { each, type LookupCache } from '../lookup-cache.ts';
import type { Silence } from './silence.ts';
import { readSilences } from './store.ts';

/** Frequent attempts would be reported as rejected requests. */
const DENIED_PAUSE_MS = 600_000;

export class SilenceWatch {
  readonly #client: ClusterClient;
  readonly #cache: LookupCache;
  #topic: TopicSnapshot | undefined;
  #known = { key: '', read: 0, silences: [] as readonly Silence[] };
  #deniedUntilMs = 0;
  #reads = 0;

  constructor(client: ClusterClient, cache: LookupCache) {
    this.#client = client;
    this.#cache = cache;
  }

  add({ topics }: Snapshot): void {
    this.#topic = topics.get(SILENCES_TOPIC);
  }

  async read(exam: Examination): Promise<Silence[]> {
    if (this.#topic === undefined) return [];
    const { atMs } = exam.snapshot;
    const ends = this.#topic.partitions.map(({ highWatermark }) => highWatermark);
    const key = `silences ${this.#topic.id} ${ends}`;
    if (atMs < this.#deniedUntilMs) exam.skip('silences', 'denied');
    else if (ends.some((end) => typeof end !== 'number')) exam.skip('silences', 'failed');
    else if (key !== this.#known.key) {
      // A read that outlasts this diagnosis still serves the next one, unless a later read has overtaken it.
      const lookUp = each<string, true>(async () => {
        const read = ++this.#reads;
        const silences = await readSilences(this.#client);
        if (read > this.#known.read) this.#known = { key, read, silences };
        return true;
      });
      for (const outcome of await this.#cache.get('silences', lookUp, [key], [key])) {
        if ('result' in outcome) continue;
        exam.skip('silences', outcome.reason);
        if (outcome.reason === 'denied') this.#deniedUntilMs = atMs + DENIED_PAUSE_MS;
      }
    }
    return this.#known.silences.filter(({ untilMs }) => untilMs > atMs);
  }
}
