/**
 * Fits the configs of a topic's copy to the target cluster. No list knows every version, vendor and policy, so the
 * target validates the configs first. The accepted ones are then written in one request: the topic never has a part of
 * them, under which retention could delete records.
 */
import { alterEach, ConfigSource, describeConfigs, ResourceType } from '../../client/admin/configs.ts';
import { type NewTopic, validateTopic } from '../../client/admin/topics.ts';
import type { ClusterClient } from '../../client/cluster/cluster-client.ts';
import { ErrorCode } from '../../protocol/error-codes.ts';
import { hasErrorCode, type KafkaError } from '../../protocol/kafka-error.ts';
import {
  type Configs,
  effectOf,
  filterConfigs,
  KEEPS_OLD_RECORDS,
  RULES,
  translated,
  valuesOf,
  type WantedConfigs,
} from './rules.ts';

/** A config of the source that the copy does not have. */
export interface ConfigNote {
  readonly key: string;
  /** One line that names the topic, the config and the target's reason. */
  readonly text: string;
  /** The target may delete or restamp records without an error, so the caller must not report plain success. */
  readonly isRisk: boolean;
}

export interface FittedConfigs {
  readonly configs: Configs;
  readonly notes: readonly ConfigNote[];
}

type Validate = (configs: Configs) => Promise<KafkaError | null>;
/** The target's reason, by config key. */
type Rejections = Map<string, string>;

const REJECTIONS = [ErrorCode.INVALID_CONFIG, ErrorCode.POLICY_VIOLATION, ErrorCode.INVALID_REQUEST];
const MIN_ISR = 'min.insync.replicas';
const TIERED = 'remote.storage.enable';

/** Finds the keys of `optional` that the target rejects. Throws if no choice of them is the cause. */
async function findRejected(validate: Validate, optional: Configs, required: Configs): Promise<Rejections> {
  const rejected: Rejections = new Map();
  const attempt = async () => {
    const error = await validate({ ...filterConfigs(optional, (key) => !rejected.has(key)), ...required });
    if (error !== null && !hasErrorCode(error, ...REJECTIONS)) throw error;
    return error;
  };
  // Of two configs that conflict, the one that protects records is removed last and added back first.
  const keys = Object.keys(optional).sort((a, b) => Number(RULES.has(a)) - Number(RULES.has(b)));
  for (let error = await attempt(); error !== null; error = await attempt()) {
    const words: readonly string[] = error.message.match(/\w+(?:\.\w+)+/g) ?? [];
    const remaining = keys.filter((key) => !rejected.has(key));
    const suspect = remaining.find((key) => words.includes(key)) ?? remaining[0];
    if (suspect === undefined) throw error;
    rejected.set(suspect, error.message);
  }
  // Only the last removal is known to have been necessary.
  for (const key of [...rejected.keys()].reverse().slice(1)) {
    rejected.delete(key);
    const error = await attempt();
    if (error !== null) rejected.set(key, error.message);
  }
  // A short local retention would take effect unexpectedly if the copy were tiered later.
  for (const key of rejected.has(TIERED) ? keys : [])
    if (/^(?:remote|local)\./.test(key) && !rejected.has(key)) rejected.set(key, `it requires ${TIERED}`);
  return rejected;
}

/** Returns the source's effective values in the target's keys, and the overrides and pins among them. */
function select({ configs, inherited, required = {} }: WantedConfigs, target: Configs) {
  const source = { ...translated({ ...inherited, ...configs }, target), ...required };
  const own = translated(configs, target);
  const isUnknown = Object.keys(target).length === 0;
  const isNeeded = (key: string) => key in own || isUnknown || effectOf(key, source, target) !== undefined;
  return { source, own, needed: filterConfigs(source, (key) => !(key in required) && isNeeded(key)) };
}

/** Brokers accept a minimum above the replication factor, but may then reject every record. */
function unreachableMinIsr({ configs, required = {} }: WantedConfigs, replicas: number | undefined): Rejections {
  const isTooHigh = !(MIN_ISR in required) && Number(configs[MIN_ISR]) > (replicas || Number.POSITIVE_INFINITY);
  return new Map(isTooHigh ? [[MIN_ISR, `the replication factor is ${replicas}`]] : []);
}

function notesOf(name: string, wanted: WantedConfigs, target: Configs, rejected: Rejections): ConfigNote[] {
  const { source, own } = select(wanted, target);
  const successors = Object.keys(own).filter((key) => !(key in wanted.configs) && !rejected.has(key));
  const notes = Object.keys(wanted.configs)
    .filter((key) => !(key in own) && successors.length > 0)
    .map((key) => ({
      key,
      text: `${key} of ${name} becomes ${successors.join(' and ')} in the target`,
      isRisk: false,
    }));
  for (const [key, reason] of rejected) {
    const effect = effectOf(key, source, target);
    if (effect === undefined && !(key in own) && (successors.length > 0 || !(key in wanted.configs))) continue;
    const outcome = effect === undefined ? '' : `, so the target's ${target[key] ?? 'default'} may ${effect} records`;
    const text = `${key}=${source[key] ?? wanted.configs[key]} of ${name} cannot be set in the target${outcome}: ${reason}`;
    notes.push({ key, text, isRisk: effect !== undefined && effect !== 'reject' });
  }
  return notes;
}

/** Returns the configs with which the target would create the topic. It creates nothing. */
export async function fitNewTopic(
  cluster: ClusterClient,
  topic: Omit<NewTopic, 'configs'>,
  wanted: WantedConfigs,
): Promise<FittedConfigs & { readonly effective: Configs }> {
  const { required = {} } = wanted;
  let target: Configs = {};
  const validate: Validate = async (configs) => {
    const { error, entries } = await validateTopic(cluster, { ...topic, configs });
    if (error === null) target = valuesOf(entries);
    // The caller's own CreateTopics request reports an existing topic.
    return error?.code === ErrorCode.TOPIC_ALREADY_EXISTS ? null : error;
  };
  const rejected = unreachableMinIsr(wanted, topic.replicationFactor);
  const accepted = (configs: Configs) => filterConfigs(configs, (key) => !rejected.has(key) && !(key in required));
  const probe = async (configs: Configs) => {
    for (const [key, reason] of await findRejected(validate, accepted(configs), required)) rejected.set(key, reason);
  };
  // The response for the overrides reveals the target's defaults (KIP-525), on which the pins depend.
  await probe(wanted.configs);
  const { needed } = select(wanted, target);
  if (Object.keys(needed).some((key) => needed[key] !== wanted.configs[key])) await probe(needed);
  const configs = { ...accepted(needed), ...required };
  return { configs, effective: { ...target, ...configs }, notes: notesOf(topic.name, wanted, target, rejected) };
}

/**
 * Like `fitNewTopic`, for a topic that is filled once. The configs that would restamp or reject old records are
 * `deferred` until after the last record. Most topics have none, and so need no AlterConfigs permission.
 */
export async function fitTopicToFill(
  cluster: ClusterClient,
  topic: Omit<NewTopic, 'configs'>,
  wanted: WantedConfigs,
): Promise<FittedConfigs & { readonly deferred: Configs }> {
  const { required = {} } = wanted;
  const { configs, effective, notes } = await fitNewTopic(cluster, topic, wanted);
  const lifted = filterConfigs(
    KEEPS_OLD_RECORDS,
    (key, value) => !(key in required) && (effective[key] ?? value) !== value,
  );
  if (Object.keys(lifted).length === 0) return { configs, notes, deferred: {} };
  const open = await fitNewTopic(cluster, topic, { configs: { ...configs, ...lifted }, required });
  const deferred = filterConfigs(effective, (key, value) => key in lifted && open.effective[key] !== value);
  return { configs: open.configs, notes: [...notes, ...open.notes], deferred };
}

/**
 * Gives an existing topic the wanted configs. `previous` holds the configs that the caller has set before. A config that
 * has the same wanted value as then is left alone, and one that is no longer wanted returns to the source's value.
 */
export async function alterTopicCopy(
  cluster: ClusterClient,
  name: string,
  wanted: WantedConfigs,
  previous: Configs = {},
): Promise<FittedConfigs & { readonly changed: readonly string[] }> {
  const resource = { type: ResourceType.topic, name };
  const entries = (await describeConfigs(cluster, [resource], { synonyms: true }))[0]?.entries ?? [];
  const target = valuesOf(entries);
  const { source, needed } = select(wanted, target);
  const configs: Record<string, string> = { ...needed, ...wanted.required };
  const removed: Record<string, string> = {};
  for (const { name: key, source: origin, synonyms } of entries) {
    if (!(key in previous) || key in configs || origin !== ConfigSource.topic) continue;
    // Removing an override exposes the broker's value, which is safe only if the source has the same value.
    const exposed = synonyms.find((synonym) => synonym.source !== ConfigSource.topic)?.value;
    const value = source[key];
    if (value === undefined || (value === exposed && value !== previous[key])) removed[key] = '';
    else configs[key] = value;
  }
  const alter = async (changes: Configs, validateOnly: boolean) => {
    const list = Object.entries(changes).map(([key, value]) =>
      key in removed
        ? { resource, name: key, operation: 1 as const, value: null }
        : { resource, name: key, operation: 0 as const, value },
    );
    return (await alterEach(cluster, list, { validateOnly }))[0] ?? null;
  };
  const rejected = unreachableMinIsr(wanted, cluster.metadata.topic(name)?.partitions[0]?.replicas.length);
  const differing = filterConfigs(configs, (key, value) => value !== target[key] && value !== previous[key]);
  const required = filterConfigs(wanted.required ?? {}, (key, value) => value !== target[key]);
  const optional = () => filterConfigs({ ...differing, ...removed }, (key) => !rejected.has(key) && !(key in required));
  for (const [key, reason] of await findRejected((changes) => alter(changes, true), optional(), required))
    rejected.set(key, reason);
  const changes = { ...optional(), ...required };
  const error = await alter(changes, false);
  if (error !== null) throw error;
  return {
    configs: {
      ...filterConfigs(previous, (key) => rejected.has(key)),
      ...filterConfigs(configs, (key) => !rejected.has(key)),
    },
    notes: notesOf(name, wanted, target, rejected),
    changed: Object.keys(changes),
  };
}
