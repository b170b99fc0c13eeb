/** Warns before partitions are added to a topic whose records have keys. */
import { KtsError } from '../../base/kts-error.ts';
import type { ClusterClient } from '../../client/cluster/cluster-client.ts';
import { isUnreachable } from '../../client/unreachable-error.ts';
import { KafkaError } from '../../protocol/kafka-error.ts';
import { BRIEF_WAITS } from '../completeness/offset-lookup.ts';
import { RecordBrowser } from '../records/browser.ts';
import { type ChangeWarning, warning } from './warning.ts';

const SAMPLED_RECORDS = 20;
const SAMPLED_PARTITIONS = 8;
const IDLE_TIMEOUT_MS = 3_000;

/** Samples the newest records of a few partitions. Returns undefined if they cannot be read. */
async function hasKeys(cluster: ClusterClient, topic: string): Promise<boolean | undefined> {
  let browser: RecordBrowser | undefined;
  try {
    browser = await RecordBrowser.open(cluster, { topics: [topic], waits: BRIEF_WAITS });
    const { starts: firsts, readableEnds, ends } = await browser.plan({ from: undefined, to: { kind: 'latest' } });
    const endOf = new Map(readableEnds.map(({ partition, offset }) => [partition, offset]));
    const starts = firsts
      .filter(({ partition, offset }) => offset < (endOf.get(partition) ?? 0))
      .slice(0, SAMPLED_PARTITIONS)
      .map((one) => ({ ...one, offset: Math.max(one.offset, (endOf.get(one.partition) ?? 0) - SAMPLED_RECORDS) }));
    const progress = { count: 0, stopped: false };
    const visit = ({ key }: { readonly key: unknown }) => {
      progress.stopped ||= key !== null;
    };
    if (starts.length > 0) await browser.read({ starts, ends }, { progress, visit, idleTimeoutMs: IDLE_TIMEOUT_MS });
    if (progress.stopped) return true;
    return browser.gaps.length > 0 || (starts.length > 0 && progress.count === 0) ? undefined : false;
  } catch (error) {
    if (error instanceof KafkaError || error instanceof KtsError || isUnreachable(error)) return undefined;
    throw error;
  } finally {
    browser?.close();
  }
}

export async function addPartitionsWarnings(cluster: ClusterClient, topic: string): Promise<ChangeWarning[]> {
  const isKeyed = await hasKeys(cluster, topic);
  if (isKeyed === false) return [];
  const cause = isKeyed
    ? `the records of topic ${topic} have keys, and`
    : `if the records of topic ${topic} have keys,`;
  const message = `${cause} most keys will map to another partition, so their order is not kept across this change`;
  return [warning({ kind: 'keys-move', topic, isCertain: isKeyed === true }, message)];
}
