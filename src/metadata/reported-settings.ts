/**
 * The controller settings that ZooKeeper-era brokers have reported. They are stored as configs of the resource type
 * UNKNOWN, which no API describes. Earlier versions of kts preserve them, and Apache Kafka ignores them. The names carry the
 * format version.
 */
import { type ConfigMap, ConfigResourceType, configsOf, type MetadataImage } from './image.ts';

export const REPORT_TYPE = ConfigResourceType.UNKNOWN;
/** The resource that holds the settings in effect. */
export const MERGED_REPORTS = 'kts-settings-1';
/** Holds each cluster-wide config that was copied from the reports, or SET_BY_OPERATOR once a client has altered it. */
export const FOLLOWED_VALUES = `${MERGED_REPORTS}/followed`;
export const SET_BY_OPERATOR = 'operator';

/** Returns the resource that holds one broker's report. */
export function reportName(brokerId: number): string {
  return `${MERGED_REPORTS}/${brokerId}`;
}

export function reportOf(image: MetadataImage, brokerId: number): ConfigMap {
  return configsOf(image, REPORT_TYPE, reportName(brokerId));
}

/** Returns the same map for as long as the settings do not change. */
export function reportedSettings(image: MetadataImage): ConfigMap {
  return configsOf(image, REPORT_TYPE, MERGED_REPORTS);
}
