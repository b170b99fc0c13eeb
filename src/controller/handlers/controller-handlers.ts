/** The rows of the controller listener. ApiVersions is the dispatcher's own. */

import { saslRows } from '../../handlers/sasl.ts';
import type { ApiRow } from '../../network/server/handler.ts';
import { aclRows } from './acl-rows.ts';
import { brokerRows } from './broker-rows.ts';
import { withClusterRights } from './cluster-rights.ts';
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
 * `beyond` holds further rows, for changes of the voters, to which brokers forward requests as well. `watch` may observe
 * the requests of clients that have the rights for them.
 */
export function controllerHandlers(
  deps: ControllerDeps,
  beyond: readonly ApiRow[] = [],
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
    ...beyond,
  ];
  const guarded = withClusterRights(watch(rows), deps.authorization);
  const byKey = new Map(guarded.map((row) => [row.apiKey, row]));
  const envelope = envelopeRow((apiKey) => byKey.get(apiKey), deps.authorization.isEnforced);
  return [...guarded, ...withClusterRights([envelope], deps.authorization)];
}
