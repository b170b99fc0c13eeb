/**
 * Restores quotas, group configs and the cluster's dynamic defaults. It never replaces a value that the target has, and
 * never sets one that describes the old hosts.
 */
import { causeOfError } from '../../../admin/completeness/gap.ts';
import { isInternalTopic } from '../../../admin/topics/internal-topic.ts';
import { alterConfigs, ResourceType } from '../../../client/admin/configs.ts';
import { alterClientQuotas } from '../../../client/admin/quotas.ts';
import type { ClusterClient } from '../../../client/cluster/cluster-client.ts';
import { KafkaError } from '../../../protocol/kafka-error.ts';
import { reasonOf } from '../../mirror/problems.ts';
import { groupSelector, SCHEMAS_TOPIC } from '../../mirror/settings.ts';
import { viewTopics } from '../../mirror/view-topics.ts';
import { readConfigs, readQuotas, readUsers } from '../create/cluster-settings.ts';
import type { Run } from '../run.ts';
import type { Setting } from '../store/manifest.ts';
import type { TargetTopic } from './scan.ts';

/** Addresses, keys, paths, plugins, connection limits and the throttles of a reassignment. */
const OF_HOSTS = /listener|^ssl\.|^sasl\.|log\.dirs?\b|\.class$|reporters$|^max\.connection|throttled/;
const DELETES_RECORDS = /retention|cleanup\.policy|compaction\.lag/;

type Values = readonly (readonly [string, string])[];

function subjectOf({ kind, name }: Setting): string {
  return kind === 'quota' ? name : name === '' ? 'all brokers' : `${kind} ${name}`;
}

function write(cluster: ClusterClient, { kind, name, entity }: Setting, values: Values, validateOnly: boolean) {
  if (entity !== undefined)
    return alterClientQuotas(cluster, entity, new Map(values.map(([key, to]) => [key, Number(to)])), { validateOnly });
  const resource = { type: kind === 'group' ? ResourceType.group : ResourceType.broker, name };
  return alterConfigs(
    cluster,
    values.map(([key, value]) => ({ resource, name: key, operation: 0, value })),
    { validateOnly },
  );
}

function asRejection(error: unknown): KafkaError {
  if (error instanceof KafkaError && !error.retriable) return error;
  throw error;
}

/** Returns a function that gives the reason why a broker config must not be set. */
async function brokerRules(cluster: ClusterClient, topics: readonly TargetTopic[]) {
  const restored = new Set([SCHEMAS_TOPIC, ...topics.map(({ name }) => name)]);
  const hasOthers = (await viewTopics(cluster))
    .values()
    .some((one) => !isInternalTopic(one) && !restored.has(one.name));
  return ({ kind, name }: Setting, key: string, value: string | null): string | undefined => {
    if (value === null) return 'brokers do not export secrets';
    if (kind !== 'broker') return undefined;
    if (name !== '' || OF_HOSTS.test(key)) return 'it belongs to the old hosts';
    if (key === 'min.insync.replicas' && topics.some(({ replicationFactor }) => replicationFactor < Number(value)))
      return 'the topics have fewer replicas';
    return hasOthers && DELETES_RECORDS.test(key) ? "it could delete records of the cluster's other topics" : undefined;
  };
}

/** Returns the number of values that were set, and a line for each that applications may miss. */
export async function restoreSettings(
  cluster: ClusterClient,
  settings: readonly Setting[],
  topics: readonly TargetTopic[],
  run: Run,
  isDryRun: boolean,
): Promise<{ count: number; missing: string[] }> {
  const { user: users = [], broker = [], group = [], quota = [] } = Object.groupBy(settings, ({ kind }) => kind);
  const result = { count: 0, missing: [] as string[] };
  const present = await readUsers(cluster).catch((error: unknown) => void causeOfError(error));
  const absent = users.map(({ name }) => name).filter((name) => !present?.some((one) => one.name === name));
  if (absent.length > 0)
    result.missing.push(
      `brokers do not export SCRAM credentials; create those of ${absent.join(', ')} with kts configs`,
    );
  const obstacleOf = await brokerRules(cluster, topics);
  const isSelected = groupSelector(run.selection);
  const quotas = await readQuotas(cluster).catch(asRejection);
  // Quotas come last, because they may throttle this client.
  for (const setting of [...broker, ...group.filter(({ name }) => isSelected(name)), ...quota]) {
    const { kind, name } = setting;
    const textOf = (key: string, reason: string) => `${key} of ${subjectOf(setting)} is not restored: ${reason}`;
    const read = () => (kind === 'group' ? readConfigs(cluster, kind, [name]) : readConfigs(cluster, 'broker', ['']));
    const current = kind === 'quota' ? quotas : await read().catch(asRejection);
    const own = current instanceof Error ? {} : current.find((one) => one.name === name)?.values;
    const values = Object.entries(setting.values).flatMap(([key, value]): Values => {
      if (own?.[key] === value) return [];
      const obstacle = own?.[key] ? `the cluster has its own value, ${own[key]}` : obstacleOf(setting, key, value);
      if (obstacle === undefined) return [[key, value as string]];
      run.warn(textOf(key, obstacle));
      return [];
    });
    const attempt = async (some: Values) =>
      current instanceof Error ? current : write(cluster, setting, some, isDryRun).catch(asRejection);
    // Some values are valid only together, and one unknown key must not cost the others.
    const isRejected = values.length > 0 && (await attempt(values)) !== undefined;
    for (const entry of values) {
      const error = isRejected && (await attempt([entry]));
      if (error) result.missing.push(textOf(entry[0], reasonOf(error)));
      else result.count++;
    }
  }
  return result;
}
