/** Recognizes a repeated import by its first record, which is looked up by its timestamp. */
import type { ClusterClient } from '../../../client/cluster/cluster-client.ts';
import { waitAtMost } from '../../../client/wait-at-most.ts';
import { RecordBrowser } from '../browser.ts';
import type { RecordVisitor } from '../record-view.ts';
import type { ImportedRecord } from './record-lines.ts';

const TIMEOUT_MS = 2_000;
const MAX_COMPARED_RECORDS = 10_000;

function isSameData(stored: Buffer | null, data: Buffer | string | null): boolean {
  if (stored === null || data === null) return stored === data;
  return stored.equals(typeof data === 'string' ? Buffer.from(data) : data);
}

/** Whether the topic has a record with this timestamp, key and value. Returns false if that is not found out quickly. */
export async function isAlreadyStored(cluster: ClusterClient, topic: string, record: ImportedRecord): Promise<boolean> {
  const { timestamp, key, value } = record;
  if (timestamp === undefined) return false;
  // An import needs no permission to read, so no failure of the search may end it.
  const browser = await RecordBrowser.open(cluster, { topics: [topic] }).catch(() => undefined);
  if (browser === undefined) return false;
  const progress = { count: 0, stopped: false };
  let isFound = false;
  const visit: RecordVisitor = (stored) => {
    isFound ||= stored.timestamp === timestamp && isSameData(stored.key, key) && isSameData(stored.value, value);
    progress.stopped ||= isFound;
  };
  const search = browser
    .plan({ from: { kind: 'time', ms: timestamp }, to: { kind: 'time', ms: timestamp + 1 } })
    .then((range) => browser.read(range, { visit, progress, maxRecords: MAX_COMPARED_RECORDS }))
    .catch(() => undefined);
  await waitAtMost(cluster.runtime.timers, TIMEOUT_MS, search);
  progress.stopped = true;
  browser.close();
  return isFound;
}
