/**
 * Cluster features: their names, the levels that kts supports, and the default levels of each release. The numbers
 * match the Kafka version in `base/versions`. The level of `kraft.version` is stored in Raft control records, not in
 * the image.
 */
export const METADATA_VERSION = 'metadata.version';
export const KRAFT_VERSION = 'kraft.version';
export const TRANSACTION_VERSION = 'transaction.version';
export const GROUP_VERSION = 'group.version';
export const ELIGIBLE_LEADER_REPLICAS_VERSION = 'eligible.leader.replicas.version';
export const SHARE_VERSION = 'share.version';
export const STREAMS_VERSION = 'streams.version';

export interface FeatureRange {
  readonly name: string;
  readonly min: number;
  readonly max: number;
}

/** The ranges that every kts node registers with and advertises. */
export const SUPPORTED_FEATURES: readonly FeatureRange[] = [
  { name: ELIGIBLE_LEADER_REPLICAS_VERSION, min: 0, max: 1 },
  { name: GROUP_VERSION, min: 0, max: 1 },
  { name: KRAFT_VERSION, min: 0, max: 1 },
  { name: METADATA_VERSION, min: 7, max: 33 },
  { name: SHARE_VERSION, min: 0, max: 2 },
  { name: STREAMS_VERSION, min: 0, max: 1 },
  { name: TRANSACTION_VERSION, min: 0, max: 2 },
];

const RANGES = new Map(SUPPORTED_FEATURES.map((range) => [range.name, range]));

export function supportedRange(name: string): FeatureRange | undefined {
  return RANGES.get(name);
}

/** Levels of metadata.version at which the content of written records changes. */
export const MV = {
  minimum: 7,
  scram: 11,
  noEpochBumpOnShrink: 12,
  transactions: 13,
  delegationTokens: 14,
  controllerRegistration: 15,
  directoryAssignment: 17,
  elr: 23,
  cordonedDirs: 30,
  cidrAcls: 32,
  unregisterController: 33,
  latest: 33,
  /** The level of a cluster without any FeatureLevel record. */
  unset: 7,
} as const;

/** The level and name of each metadata.version, oldest first. Level 34 is known but not stable. */
export const METADATA_VERSIONS: readonly { readonly level: number; readonly release: string; readonly name: string }[] =
  [
    { level: 7, release: '3.3', name: '3.3-IV3' },
    { level: 8, release: '3.4', name: '3.4-IV0' },
    { level: 9, release: '3.5', name: '3.5-IV0' },
    { level: 10, release: '3.5', name: '3.5-IV1' },
    { level: 11, release: '3.5', name: '3.5-IV2' },
    { level: 12, release: '3.6', name: '3.6-IV0' },
    { level: 13, release: '3.6', name: '3.6-IV1' },
    { level: 14, release: '3.6', name: '3.6-IV2' },
    { level: 15, release: '3.7', name: '3.7-IV0' },
    { level: 16, release: '3.7', name: '3.7-IV1' },
    { level: 17, release: '3.7', name: '3.7-IV2' },
    { level: 18, release: '3.7', name: '3.7-IV3' },
    { level: 19, release: '3.7', name: '3.7-IV4' },
    { level: 20, release: '3.8', name: '3.8-IV0' },
    { level: 21, release: '3.9', name: '3.9-IV0' },
    { level: 22, release: '4.0', name: '4.0-IV0' },
    { level: 23, release: '4.0', name: '4.0-IV1' },
    { level: 24, release: '4.0', name: '4.0-IV2' },
    { level: 25, release: '4.0', name: '4.0-IV3' },
    { level: 26, release: '4.1', name: '4.1-IV0' },
    { level: 27, release: '4.1', name: '4.1-IV1' },
    { level: 28, release: '4.2', name: '4.2-IV0' },
    { level: 29, release: '4.2', name: '4.2-IV1' },
    { level: 30, release: '4.3', name: '4.3-IV0' },
    { level: 31, release: '4.4', name: '4.4-IV0' },
    { level: 32, release: '4.4', name: '4.4-IV1' },
    { level: 33, release: '4.4', name: '4.4-IV2' },
    { level: 34, release: '4.5', name: '4.5-IV0' },
  ];

/** Returns the name of a level, such as `4.3-IV0` for 30, or the number itself if the level is unknown. */
export function metadataVersionName(level: number): string {
  return METADATA_VERSIONS.find((version) => version.level === level)?.name ?? String(level);
}

/**
 * The metadata.version from which a new cluster enables a feature level by default. A feature's highest level comes
 * first.
 */
const DEFAULT_LEVELS: readonly { readonly name: string; readonly level: number; readonly since: number }[] = [
  { name: ELIGIBLE_LEADER_REPLICAS_VERSION, level: 1, since: 26 },
  { name: GROUP_VERSION, level: 1, since: 22 },
  { name: SHARE_VERSION, level: 2, since: 31 },
  { name: SHARE_VERSION, level: 1, since: 28 },
  { name: STREAMS_VERSION, level: 1, since: 29 },
  { name: TRANSACTION_VERSION, level: 2, since: 24 },
];

/** The default level of a feature in a new cluster with that metadata.version; 0 for features that are not enabled. */
export function defaultFeatureLevel(name: string, metadataVersion: number): number {
  if (name === KRAFT_VERSION) return metadataVersion >= 21 ? 1 : 0;
  return DEFAULT_LEVELS.find((row) => row.name === name && metadataVersion >= row.since)?.level ?? 0;
}
