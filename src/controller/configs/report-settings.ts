/**
 * Stores the controller settings of a ZooKeeper-era broker, and derives the settings in effect from those of all
 * registered brokers. If the brokers disagree, the one that started last wins, so that a rolling restart applies an
 * edited file. For the keys that protect data, the safest value wins instead.
 */
import { isControllerKey } from '../../config/keys/controller-keys.ts';
import { type ConfigMap, ConfigResourceType, configsOf, type MetadataImage } from '../../metadata/image.ts';
import type { MetadataRecord } from '../../metadata/records.ts';
import {
  MERGED_REPORTS,
  REPORT_TYPE,
  reportedSettings,
  reportName,
  reportOf,
} from '../../metadata/reported-settings.ts';
import { configRecord } from '../../metadata/snapshot-records.ts';
import { ErrorCode } from '../../protocol/error-codes.ts';
import { MIN_INSYNC_REPLICAS } from '../activation.ts';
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
  const merged = mergeReports(image, reporter, settings);
  reports.check(merged);
  const records = [
    ...replaceRecords(image, resourceName, settings),
    ...replaceRecords(image, MERGED_REPORTS, merged),
    ...minIsrRecords(image, merged),
  ];
  return { records, response: undefined };
}

function mergeReports(image: MetadataImage, reporter: number, settings: ConfigMap): ConfigMap {
  const others = [...image.brokers.values()].filter(({ id }) => id !== reporter).sort((a, b) => a.epoch - b.epoch);
  const merged = new Map<string, string>();
  for (const report of [...others.map(({ id }) => reportOf(image, id)), settings]) {
    for (const [name, value] of report) {
      const earlier = merged.get(name);
      if (earlier === undefined || (IS_SAFER.get(name)?.(value, earlier) ?? true)) merged.set(name, value);
    }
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
 * the reports until an operator sets another value.
 */
function minIsrRecords(image: MetadataImage, merged: ConfigMap): MetadataRecord[] {
  const [before, after] = [reportedSettings(image), merged].map((settings) => settings.get(MIN_INSYNC_REPLICAS) ?? '1');
  const current = configsOf(image, ConfigResourceType.BROKER, '').get(MIN_INSYNC_REPLICAS);
  if (current !== before || before === after) return [];
  const records = [configRecord(ConfigResourceType.BROKER, '', MIN_INSYNC_REPLICAS, after as string)];
  return [...records, ...clearElrRecords(image, records)];
}
