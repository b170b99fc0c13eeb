/** The API table of the controller listener. The dispatcher handles ApiVersions itself. */

import type { ApiRow } from '../../network/server/handler.ts';
import { saslRows } from '../../shared-handlers/sasl.ts';
import { aclRows } from './acl-rows.ts';
import { brokerRows } from './broker-rows.ts';
import { withClusterAuthorization } from './cluster-authorization.ts';
import { configRows } from './config-rows.ts';
import { delegationTokenRows } from './delegation-token-rows.ts';
import type { ControllerDeps } from './deps.ts';
import { envelopeRow } from './envelope.ts';
import { partitionRows } from './partition-rows.ts';
import { quorumRows } from './quorum-rows.ts';
import { quotaRows } from './quota-rows.ts';
import { scramRows } from './scram-rows.ts';
import { topicRows } from './topic-rows.ts';

/**
 * `extraRows` adds rows for voter changes, which brokers also forward. `watch` can observe requests that have passed
 * authorization.
 */
export function controllerHandlers(
  deps: ControllerDeps,
  extraRows: readonly ApiRow[] = [],
  watch: (rows: readonly ApiRow[]) => readonly ApiRow[] = (rows) => rows,
): ApiRow[] {
  const rows = [
    ...brokerRows(deps),
    ...topicRows(deps),
    ...partitionRows(deps),
    ...configRows(deps),
    ...quotaRows(deps),
    ...scramRows(deps),
    ...delegationTokenRows(deps),
    ...quorumRows(deps),
    ...aclRows(deps),
    ...saslRows(),
    ...extraRows,
  ];
  const guarded = withClusterAuthorization(watch(rows), deps.authorization);
  const byKey = new Map(guarded.map((row) => [row.apiKey, row]));
  const envelope = envelopeRow((apiKey) => byKey.get(apiKey), deps.authorization.isEnforced, deps.controller.time);
  return [...guarded, ...withClusterAuthorization([envelope], deps.authorization)];
}
