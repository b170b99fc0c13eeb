/**
 * Keeps the configs of mirrored topics in step. Only changes in the source are applied, so that an override in the
 * target stays until the same key changes in the source.
 */

import { DATA_CONFIGS, portableConfigs } from '../../../admin/records/topic-settings.ts';
import { alterTopicCopy } from '../../../admin/target-topics/fit.ts';
import {
  effectOf,
  filterConfigs,
  sourceConfigs,
  valuesOf,
  type WantedConfigs,
  whileCopying,
} from '../../../admin/target-topics/rules.ts';
import { type ConfigEntry, ConfigSource } from '../../../client/admin/configs.ts';
import type { ClusterClient } from '../../../client/cluster/cluster-client.ts';
import { ErrorCode } from '../../../protocol/error-codes.ts';
import { hasErrorCode } from '../../../protocol/kafka-error.ts';
import type { Flow } from '../mirror-maker/flow.ts';
import { regexMatcher } from '../settings.ts';

export type Configs = Readonly<Record<string, string>>;

/** These depend on a cluster's version, vendor or storage, so neither a mirror nor a restore sets them. */
export const LOCAL_CONFIGS: RegExp = /^message\.format\.version$|^(?:remote|local|confluent)\./;
/** These would replace or reject the timestamps of copied records, so they take effect at the cutover. */
const DEFERRED = /^message\.timestamp\./;
const TIMESTAMP_TYPE = 'message.timestamp.type';

export function valueIn(entries: readonly ConfigEntry[], key: string): string | undefined {
  return entries.find(({ name }) => name === key)?.value ?? undefined;
}

/** The configs that decide which records are kept are included even as defaults, because the target's may differ. */
export function wantedConfigs(source: readonly ConfigEntry[], isCutover: boolean): Configs {
  const effective = [...DATA_CONFIGS, TIMESTAMP_TYPE].flatMap((key) => {
    const value = valueIn(source, key);
    return value === undefined ? [] : [[key, value] as const];
  });
  const all = [...effective, ...Object.entries(portableConfigs(source))];
  const wanted = Object.fromEntries(
    all.filter(([key]) => !LOCAL_CONFIGS.test(key) && (isCutover || !DEFERRED.test(key))),
  );
  return { [TIMESTAMP_TYPE]: 'CreateTime', ...wanted };
}

/** Follows MirrorMaker, which leaves out the defaults and the static broker configs of the source. */
function wantedFlowConfigs({ configs }: Flow, source: readonly ConfigEntry[], isCutover: boolean): Configs {
  const isExcluded = regexMatcher(configs.excluded);
  const wanted = source.filter(({ name, value, source: origin, isReadOnly }) => {
    if (value === null || isReadOnly || isExcluded(name) || (!isCutover && DEFERRED.test(name))) return false;
    return origin === ConfigSource.default ? configs.hasDefaults : origin !== ConfigSource.staticBroker;
  });
  return { [TIMESTAMP_TYPE]: 'CreateTime', ...Object.fromEntries(wanted.map(({ name, value }) => [name, value])) };
}

/** A flow leaves the choice of defaults to `use.defaults.from`, and lifts only the limits on timestamps. */
export function copyConfigs(flow: Flow | undefined, source: readonly ConfigEntry[], isCutover: boolean): WantedConfigs {
  const configs = flow === undefined ? wantedConfigs(source, isCutover) : wantedFlowConfigs(flow, source, isCutover);
  const wanted = { configs, inherited: flow === undefined ? sourceConfigs(source).inherited : {} };
  return isCutover ? wanted : { ...whileCopying(wanted), configs };
}

/**
 * An override in the target with an inherited value is a pin from the topic's creation. Any other override stays, unless
 * it would change or reject the copied timestamps. A target that allows no changes blocks only the source's own configs.
 */
export async function alterCopy(
  target: ClusterClient,
  topic: string,
  { configs, inherited = {} }: WantedConfigs,
  current: readonly ConfigEntry[],
  before: Configs,
): ReturnType<typeof alterTopicCopy> {
  const overrides = valuesOf(current.filter(({ source }) => source === ConfigSource.topic));
  const pins = filterConfigs(overrides, (key, value) => inherited[key] === value);
  const previous = filterConfigs({ ...pins, ...before }, (key) => key !== TIMESTAMP_TYPE);
  const isFree = (key: string) => key in previous || !(key in overrides) || DEFERRED.test(key);
  try {
    return await alterTopicCopy(target, topic, { configs, inherited: filterConfigs(inherited, isFree) }, previous);
  } catch (error) {
    if (!hasErrorCode(error, ErrorCode.TOPIC_AUTHORIZATION_FAILED, ErrorCode.UNSUPPORTED_VERSION)) throw error;
    const own = filterConfigs(previous, (key) => key in configs || !(key in pins || DEFERRED.test(key)));
    const result = await alterTopicCopy(target, topic, { configs }, own);
    const text = `${topic} keeps its limits in the target, such as those on timestamps; allow AlterConfigs on it there`;
    return {
      ...result,
      configs: { ...previous, ...result.configs },
      notes: [...result.notes, { key: '', text, isRisk: false }],
    };
  }
}

/** Names the target's defaults that delete records earlier than the source does. */
export function stricterDefaults(source: readonly ConfigEntry[], current: readonly ConfigEntry[]): string[] {
  const theirs = valuesOf(source);
  const ours = valuesOf(current);
  return current
    .filter(({ name, source: origin }) => origin !== ConfigSource.topic && effectOf(name, theirs, ours) === 'delete')
    .map(({ name }) => name);
}

/**
 * Selects the wanted configs that must not replace those of a topic that already existed: its overrides, and if it may
 * have records of its own, also its inherited retention.
 */
export function keptConfigs(current: readonly ConfigEntry[], wanted: Configs, hasOwnRecords: boolean): Configs {
  const kept = current.filter(({ name, value, source }) => {
    const isOwn = source === ConfigSource.topic || (hasOwnRecords && DATA_CONFIGS.includes(name));
    return isOwn && name !== TIMESTAMP_TYPE && name in wanted && wanted[name] !== value;
  });
  return Object.fromEntries(kept.map(({ name }) => [name, wanted[name] as string]));
}
