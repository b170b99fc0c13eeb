/** The restrictions that apply to one cluster for every user of the dashboard, including administrators. */
import type { RecordRewriter } from '../../admin/records/browser.ts';
import { isSameSecret } from './access/credentials.ts';
import { HttpError } from './http-error.ts';
import { type MaskRule, recordMasker } from './messages/masking.ts';

export interface ClusterPolicy {
  /** Topics that are neither listed, read nor changed. */
  readonly hiddenTopics?: readonly string[] | undefined;
  readonly masks?: readonly MaskRule[] | undefined;
  /** The secret that a request must present to delete, empty or recreate a topic. */
  readonly deleteToken?: string | undefined;
  /** The number of rows that a SQL query may return. */
  readonly maxQueryRows?: number | undefined;
  /** The number of messages in a page without a filter. */
  readonly previewRecords?: number | undefined;
}

/** Connect stores configs with their passwords in a topic. No API names it, so the usual names are masked. */
export const CONNECT_CONFIGS_MASK: MaskRule = {
  appliesTo: (topic) => /connect.*[._-]configs?$/i.test(topic),
  part: 'value',
};

/** Returns the function that masks the topic's records, if a rule applies. Throws if the topic is hidden. */
export function rewriterOf({ hiddenTopics, masks = [] }: ClusterPolicy, topic: string): RecordRewriter | undefined {
  if (hiddenTopics?.includes(topic)) throw new HttpError(404, `topic '${topic}' does not exist`);
  return recordMasker(masks, topic);
}

export function checkDeleteToken({ deleteToken }: ClusterPolicy, given = ''): void {
  if (deleteToken === undefined || isSameSecret(given, deleteToken)) return;
  throw new HttpError(403, 'missing or wrong delete token', "it is efak.topic.token in the dashboard's configuration");
}
