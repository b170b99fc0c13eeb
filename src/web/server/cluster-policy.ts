/** The restrictions that apply to one cluster for every user of the dashboard, including administrators. */
import { holdsConnectSecrets } from '../../admin/connectors/internal-records.ts';
import type { RecordRewriter } from '../../admin/records/browser.ts';
import { isSameSecret } from './access/credentials.ts';
import { HttpError } from './http-error.ts';
import { type MaskRule, recordMasker } from './messages/masking.ts';

export interface ClusterPolicy {
  /** Topics that are neither listed, read nor changed. */
  readonly hiddenTopics?: readonly string[] | undefined;
  readonly masks?: readonly MaskRule[] | undefined;
  /** In any topic, the records in which Connect stores configs are masked, and only an administrator produces them. */
  readonly protectsConnectConfigs?: boolean | undefined;
  /** The secret that a request must present to delete, empty or recreate a topic. */
  readonly deleteToken?: string | undefined;
  /** The number of rows that a SQL query may return. */
  readonly maxQueryRows?: number | undefined;
  /** The number of messages in a page without a filter. */
  readonly previewRecords?: number | undefined;
}

const WHOLE_VALUE: MaskRule = { appliesTo: () => true, part: 'value' };

/** Returns the function that masks the topic's records, if a rule applies. Throws if the topic is hidden. */
export function rewriterOf(policy: ClusterPolicy, topic: string): RecordRewriter | undefined {
  const { hiddenTopics, masks = [], protectsConnectConfigs } = policy;
  if (hiddenTopics?.includes(topic)) throw new HttpError(404, `topic '${topic}' does not exist`);
  const mask = recordMasker(masks, topic);
  if (!protectsConnectConfigs) return mask;
  const maskConfig = recordMasker([...masks, WHOLE_VALUE], topic);
  // A chosen decoder must not change the outcome, so the stored bytes decide.
  return (record) => (holdsConnectSecrets(record.stored ?? record) ? maskConfig : mask)?.(record) ?? record;
}

export function checkDeleteToken({ deleteToken }: ClusterPolicy, given = ''): void {
  if (deleteToken === undefined || isSameSecret(given, deleteToken)) return;
  throw new HttpError(403, 'missing or wrong delete token', "it is efak.topic.token in the dashboard's configuration");
}
