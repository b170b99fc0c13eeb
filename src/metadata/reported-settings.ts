/**
 * The controller settings that ZooKeeper-era brokers have reported. They are stored as configs of the resource type
 * UNKNOWN, which every version of kts and Apache Kafka preserves and none describes. The names carry the format version.
 */
import { type ConfigMap, ConfigResourceType, configsOf, type MetadataImage } from './image.ts';

export const REPORT_TYPE = ConfigResourceType.UNKNOWN;
/** The resource that holds the settings in effect. */
export const MERGED_REPORTS = 'kts-settings-1';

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
