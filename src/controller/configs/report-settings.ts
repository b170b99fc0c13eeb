/**
 * Stores the controller settings of a ZooKeeper-era broker, and derives the settings in effect from those of all
 * registered brokers. If the brokers disagree, the one that started last wins, so that a rolling restart applies an
 * edited file. For the keys that protect data, the safest value wins instead.
 */
import { CLUSTER_KEYS, isControllerKey } from '../../config/keys/controller-keys.ts';
import { type ConfigMap, ConfigResourceType, configsOf, type MetadataImage } from '../../metadata/image.ts';
import type { MetadataRecord } from '../../metadata/records.ts';
import {
  FOLLOWED_VALUES,
  MERGED_REPORTS,
  REPORT_TYPE,
  reportName,
  reportOf,
} from '../../metadata/reported-settings.ts';
import { configRecord } from '../../metadata/snapshot-records.ts';
import { ErrorCode } from '../../protocol/error-codes.ts';
import { MIN_INSYNC_REPLICAS } from '../activation.ts';
import type { SettingReports } from '../controller-config.ts';
import type { OperationContext, OperationResult } from '../operation.ts';
import { clearElrRecords } from './alter-configs.ts';
import { checkValueSizes, fail } from './resource-checks.ts';

const IS_SAFER: ReadonlyMap<string, (value: string, than: string) => boolean> = new Map([
  [MIN_INSYNC_REPLICAS, (value: string, than: string) => Number(value) > Number(than)],
  ['delete.topic.enable', (value) => value === 'false'],
  ['unclean.leader.election.enable', (value) => value === 'false'],
]);

/** `resourceName` names the reporting broker. */
export function reportSettings(
  { image, reports }: OperationContext,
  resourceName: string,
  settings: ConfigMap,
): OperationResult<void> {
  const reporter = [...image.brokers.keys()].find((id) => reportName(id) === resourceName);
  if (reports === undefined || reporter === undefined || !settings.keys().every(isControllerKey)) {
    fail(ErrorCode.INVALID_REQUEST, `Unknown resource type ${REPORT_TYPE}`);
  }
  checkValueSizes(settings.values());
  const all = [...reportsExcept(image, reporter), settings];
  return {
    records: [...replaceRecords(image, resourceName, settings), ...mergeRecords(image, reports, all)],
    response: undefined,
  };
}

/** Returns the records that withdraw the report of a broker that is being unregistered. */
export function withdrawReport({ image, reports }: OperationContext, brokerId: number): MetadataRecord[] {
  if (reports === undefined || reportOf(image, brokerId).size === 0) return [];
  const remaining = reportsExcept(image, brokerId);
  return [...replaceRecords(image, reportName(brokerId), new Map()), ...mergeRecords(image, reports, remaining)];
}

/** Returns the other brokers' reports, in the order in which the brokers started. */
function reportsExcept(image: MetadataImage, brokerId: number): ConfigMap[] {
  const others = [...image.brokers.values()].filter(({ id }) => id !== brokerId).sort((a, b) => a.epoch - b.epoch);
  return others.map(({ id }) => reportOf(image, id));
}

/** Bounds and defaults from different files can contradict each other. That must not cost the cluster-wide keys. */
function mergeRecords(image: MetadataImage, rules: SettingReports, reports: readonly ConfigMap[]): MetadataRecord[] {
  const clusterWide = reports.map((report) => new Map([...report].filter(([name]) => CLUSTER_KEYS.has(name))));
  const candidates = [reports, [...clusterWide, ...reports.slice(-1)], clusterWide].map(merge);
  const merged = candidates.find((candidate) => rules.isValid(candidate));
  if (merged === undefined) fail(ErrorCode.INVALID_CONFIG, 'The settings are invalid.');
  return [...replaceRecords(image, MERGED_REPORTS, merged), ...minIsrRecords(image, merged)];
}

function merge(reports: readonly ConfigMap[]): ConfigMap {
  const merged = new Map<string, string>();
  for (const [name, value] of reports.flatMap((report) => [...report])) {
    const earlier = merged.get(name);
    if (earlier === undefined || (IS_SAFER.get(name)?.(value, earlier) ?? true)) merged.set(name, value);
  }
  return merged;
}

function replaceRecords(image: MetadataImage, resourceName: string, after: ConfigMap): MetadataRecord[] {
  const before = configsOf(image, REPORT_TYPE, resourceName);
  return [...new Set([...before.keys(), ...after.keys()])]
    .filter((name) => before.get(name) !== after.get(name))
    .map((name) => configRecord(REPORT_TYPE, resourceName, name, after.get(name) ?? null));
}

/**
 * A cluster with ELR always has a cluster-wide minimum ISR, which takes precedence over the brokers' files. It follows
 * the reports until an operator sets it.
 */
function minIsrRecords(image: MetadataImage, merged: ConfigMap): MetadataRecord[] {
  const wanted = merged.get(MIN_INSYNC_REPLICAS) ?? '1';
  const current = configsOf(image, ConfigResourceType.BROKER, '').get(MIN_INSYNC_REPLICAS);
  const followed = configsOf(image, REPORT_TYPE, FOLLOWED_VALUES).get(MIN_INSYNC_REPLICAS) ?? '1';
  if (current !== followed || current === wanted) return [];
  const records = [configRecord(ConfigResourceType.BROKER, '', MIN_INSYNC_REPLICAS, wanted)];
  const marker = configRecord(REPORT_TYPE, FOLLOWED_VALUES, MIN_INSYNC_REPLICAS, wanted);
  return [...records, marker, ...clearElrRecords(image, records)];
}
