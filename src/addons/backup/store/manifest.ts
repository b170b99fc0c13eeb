/**
 * The manifest of a backup: the state of the cluster, and the offsets that the records files cover. It contains no file
 * names, so it cannot refer to anything outside of the directory. docs/reference/backup-format.md describes the format.
 */

import { GAP_REASONS, GAP_SUBJECTS, type Gap } from '../../../admin/completeness/gap.ts';
import { placesText, summarizeGaps } from '../../../admin/completeness/gap-summary.ts';
import { isObject } from '../../../base/is-object.ts';
import { EXIT, KtsError } from '../../../base/kts-error.ts';
import { MAX_DATE_MS } from '../../../base/time-zone.ts';
import { tryJson } from '../../../base/try-json.ts';
import type { Acl } from '../../../client/admin/acls.ts';
import { topicNameProblem } from '../../../protocol/topic-name.ts';
import { cryptoModule } from '../../../runtime/modules/builtin-modules.ts';
import type { ConnectTopic } from '../../inventory/connect-topics.ts';
import type { Setting } from '../../inventory/read-settings.ts';
import type { OptionalKind } from '../../inventory/rows.ts';
import type { Configs } from '../../mirror/sync/configs.ts';
import { corruptFile } from './errors.ts';

const FORMAT = 'kts-backup';
const FORMAT_VERSION = 2;

/** The transactional records of a producer from this offset on follow the moment. -1 stands for all other records. */
export type Withheld = readonly [producer: number, first: number];

/** Whether one broker or several wrote the markers. `skewed` clocks are known to differ. */
export type Clocks = 'single' | 'several' | 'skewed';

/** The records of one transaction in one partition, whose marker has not been read. */
export interface OpenPart {
  readonly producer: number;
  readonly epoch: number;
  /** The base offsets of the first and the last batch. */
  readonly first: number;
  readonly last: number;
  /** The newest timestamp of the records. The producer chooses it, except in the offsets topic. */
  readonly writtenMs: number;
}

export interface PartitionEntry {
  /** The log start offset when the backup was made. */
  readonly start: number;
  /** The offset after the last one that has been read. */
  readonly end: number;
  /** The backup that read the partition from its start. The records are in that backup and the following ones. */
  readonly since: number;
  /** The partition's blocks before this position in the records file of `since` belong to a discarded pass. */
  readonly firstByte?: number | undefined;
  /** The offsets before this one had been written at the backup's moment. Absent in version 1. */
  readonly momentEnd?: number | undefined;
  readonly withheld?: readonly Withheld[] | undefined;
  /** The committed transactions whose markers follow `end`. */
  readonly open?: readonly OpenPart[] | undefined;
  /** The first offset that compaction had removed, the first after the previous backup, and the newest timestamp. */
  readonly holes?:
    | { readonly first: number; readonly firstNew?: number | undefined; readonly newestMs: number }
    | undefined;
  /** The next backup must read the partition from its start. */
  readonly mayLackTombstones?: true | undefined;
  /** The backup that first saw this log, if the topic's id does not identify it. */
  readonly origin?: number | undefined;
  /** A topic without an id may have been recreated at this offset, where no batch was left to compare. */
  readonly seam?: number | undefined;
  /** Identifies the batch before `end`, so that the next backup notices if the log has been replaced. */
  readonly last?: { readonly crc: number; readonly epoch: number } | undefined;
  /** The log does not continue the one in the previous backup. */
  readonly isTruncated?: true | undefined;
}

export interface TopicEntry {
  readonly name: string;
  readonly id: string;
  readonly replicationFactor: number;
  readonly configs: Configs;
  /** The overrides that depend on a cluster's size or storage. */
  readonly localConfigs: Configs;
  /** The brokers' defaults that decide which records the topic keeps. */
  readonly inherited?: Configs | undefined;
  /** Null for a partition that could not be read. */
  readonly partitions: readonly (PartitionEntry | null)[];
}

export interface GroupEntry {
  readonly id: string;
  /** The offsets are the start offsets of a share group. */
  readonly isShare?: true | undefined;
  readonly offsets: readonly (readonly [topic: string, partition: number, offset: number, metadata: string])[];
}

/** Something that a backup lacks, and that no gap describes. */
export interface Omission {
  readonly text: string;
  readonly topic?: string;
  /** The id of a hidden topic. */
  readonly topicId?: string | undefined;
  /** Absent for a topic's configs, the ACLs and the schemas. `hidden` is a topic that may no longer be described. */
  readonly kind?: 'records' | 'hidden' | 'settings';
}

export interface Manifest {
  readonly id: number;
  /** The full backup that this one builds on, or its own id. */
  readonly full: number;
  /** The checksum of the previous backup's manifest. Null in a full backup. */
  readonly previous: string | null;
  readonly clusterId: string | null;
  /** The time of the moment that the backup describes. */
  readonly atMs: number;
  /** `salt` is part of the checksums in the records file, and ties the file to this manifest. */
  readonly records: { readonly salt: string; readonly bytes: number; readonly count: number };
  readonly schemas: { readonly sha256: string; readonly bytes: number } | null;
  readonly topics: readonly TopicEntry[];
  readonly groups: readonly GroupEntry[];
  /** The groups that only earlier backups found. One whose offsets retention has passed is listed once more, without them. */
  readonly formerGroups?: readonly GroupEntry[];
  readonly acls: readonly Acl[] | null;
  /** Absent in version 1, and in a backup of selected topics. */
  readonly settings?: readonly Setting[] | undefined;
  /** The kinds of settings that could not be read. */
  readonly unreadSettings?: readonly string[] | undefined;
  /** Absent before kts 0.4.0, which saved ACLs and schemas only on request. */
  readonly inventory?: {
    readonly without: readonly OptionalKind[];
    /** Why kinds could not be read. */
    readonly unread: Partial<Readonly<Record<OptionalKind, string>>>;
    /** Their records are saved like those of other topics. */
    readonly connectTopics: readonly ConnectTopic[];
    /** The patterns that selected the groups. They tell a group that was left out from one that has no offsets. */
    readonly groups?: readonly string[] | undefined;
    readonly excludedGroups?: readonly string[] | undefined;
    /** The format of those patterns. Absent for version 2. */
    readonly patternVersion?: number | undefined;
  };
  /** Absent in version 1, which has no journal. */
  readonly moment?: {
    /** The partitions of the offsets topic. Null unless the journal has all commits of the partition. */
    readonly offsetsLogs: readonly (PartitionEntry | null)[];
    /** The groups whose offsets may be older than the moment. */
    readonly behind: readonly string[];
    readonly clocks?: Clocks;
    /** The topics whose transactions are whole only if the brokers' clocks agreed. */
    readonly timed?: readonly string[];
  };
  readonly gaps: readonly Gap[];
  readonly omissions: readonly Omission[];
}

export type IdRange = readonly [first: number, last: number];

/** Joins ascending ids that are consecutive. */
export function rangesOf(ids: readonly number[]): IdRange[] {
  const ends = ids.filter((id, at) => ids[at + 1] !== id + 1);
  return ids.filter((id, at) => ids[at - 1] !== id - 1).map((id, at) => [id, ends[at] as number]);
}

/** The backups that a directory should have. Without it, the loss of the newest backup would go unnoticed. */
export interface Index {
  readonly first: number;
  readonly last: number;
  /** The backups before `first` that pruning has kept for a last copy. */
  readonly spared?: readonly IdRange[] | undefined;
}

export function sha256(content: Uint8Array | string): string {
  return cryptoModule().createHash('sha256').update(content).digest('hex');
}

const LOST_SEGMENT =
  "a segment or remote object is missing or corrupt (CORRUPT_MESSAGE); backups stop there until you restore the file that the broker's log names, or delete the records up to its end with kts delete-records";

function kindOf({ reason, errorName }: Gap): 'deleted' | 'lost' | 'others' {
  if (reason === 'records-deleted') return 'deleted';
  return reason === 'unreadable' && errorName === 'CORRUPT_MESSAGE' ? 'lost' : 'others';
}

/** Returns one line for each kind of thing that is missing. */
export function missingIn({ gaps, omissions }: Pick<Manifest, 'gaps' | 'omissions'>): string[] {
  const { deleted = [], lost = [], others = [] } = Object.groupBy(gaps, kindOf);
  return [
    ...(deleted.length === 0 ? [] : [`records of ${placesText(deleted)} were deleted before a backup could read them`]),
    ...(lost.length === 0 ? [] : [`records of ${placesText(lost)} were not read: ${LOST_SEGMENT}`]),
    ...summarizeGaps(others).map(({ message }) => message),
    ...omissions.map(({ text }) => text),
  ];
}

const headOf = (checksum: string, version: unknown = FORMAT_VERSION) =>
  `${JSON.stringify({ format: FORMAT, version, sha256: checksum })}\n`;

/** From version 2 on, the checksum also covers the version. */
const checksumOf = (body: Buffer | string, version: unknown) =>
  version === 1 ? sha256(body) : sha256(`${version}:${sha256(body)}`);

/** Returns two lines of JSON: the format with the checksum of the second line, and the content. */
export function seal(content: Manifest | Index): string {
  const body = `${JSON.stringify(content)}\n`;
  return headOf(checksumOf(body, FORMAT_VERSION)) + body;
}

function unseal(path: string, bytes: Buffer, isValid: Check): { content: unknown; checksum: string } {
  const bodyAt = bytes.indexOf('\n') + 1;
  const head = bytes.subarray(0, bodyAt);
  const body = bytes.subarray(bodyAt);
  const fields = tryJson(String(head));
  const version = isObject(fields) && fields['format'] === FORMAT ? fields['version'] : undefined;
  if (typeof version === 'number' && version > FORMAT_VERSION) {
    const message = `${path} has format version ${version}, which this kts cannot read`;
    throw new KtsError(message, { hint: 'upgrade kts', exitCode: EXIT.refused });
  }
  const checksum = checksumOf(body, version);
  if (head.toString() !== headOf(checksum, version)) throw corruptFile(path, 'its checksum does not match');
  const content = tryJson(String(body));
  if (!isValid(content)) throw corruptFile(path, 'it has an invalid field');
  return { content, checksum };
}

type Check = (value: unknown) => boolean;

const text: Check = (value) => typeof value === 'string';
const integer: Check = Number.isSafeInteger;
const count: Check = (value) => integer(value) && (value as number) >= 0;
const time: Check = (value) => count(value) && (value as number) <= MAX_DATE_MS;
const configs: Check = (value) => isObject(value) && Object.values(value).every(text);
const topicName: Check = (value) => text(value) && topicNameProblem(value as string) === null;
const oneOf = (values: readonly unknown[]) => (value: unknown) => values.includes(value);
const nullable = (check: Check) => (value: unknown) => value === null || check(value);
const optional = (check: Check) => (value: unknown) => value === undefined || check(value);
const list = (check: Check) => (value: unknown) => Array.isArray(value) && value.every(check);
const tuple = (checks: readonly Check[]) => (value: unknown) =>
  Array.isArray(value) && checks.every((check, at) => check(value[at]));

function object(checks: Readonly<Record<string, Check>>): Check {
  const entries = Object.entries(checks);
  return (value) => isObject(value) && entries.every(([key, check]) => check(value[key]));
}

const PARTITION = object({
  ...{ start: count, end: count, since: count, firstByte: optional(count) },
  ...{ momentEnd: optional(count), origin: optional(count), seam: optional(count) },
  withheld: optional(list(tuple([integer, count]))),
  open: optional(list(object({ producer: count, epoch: count, first: count }))),
  holes: optional(object({ first: count, firstNew: optional(count), newestMs: count })),
  last: optional(object({ crc: count, epoch: integer })),
});
const TOPIC = object({
  ...{
    name: topicName,
    id: text,
    replicationFactor: count,
    configs,
    localConfigs: configs,
    inherited: optional(configs),
  },
  partitions: list(nullable(PARTITION)),
});
const ACL = object({
  resource: object({ type: text, name: text, pattern: text }),
  entry: object({ principal: text, host: text, operation: text, permission: text }),
});
const GROUP = object({ id: text, offsets: list(tuple([topicName, count, count, text])) });
const CONNECT_TOPIC = object({ name: topicName, role: oneOf(['config', 'offset', 'status']), partitions: count });
const MANIFEST = object({
  ...{ id: count, full: count, previous: nullable(text), clusterId: nullable(text), atMs: time },
  records: object({ salt: text, bytes: count, count }),
  schemas: nullable(object({ sha256: text, bytes: count })),
  topics: list(TOPIC),
  groups: list(GROUP),
  formerGroups: optional(list(GROUP)),
  acls: nullable(list(ACL)),
  settings: optional(list(object({ kind: text, name: text, values: isObject }))),
  unreadSettings: optional(list(text)),
  inventory: optional(
    object({
      without: list(text),
      unread: configs,
      connectTopics: list(CONNECT_TOPIC),
      groups: optional(list(text)),
      excludedGroups: optional(list(text)),
      patternVersion: optional(count),
    }),
  ),
  moment: optional(object({ offsetsLogs: list(nullable(PARTITION)), behind: list(text), timed: optional(list(text)) })),
  gaps: list(object({ what: oneOf(GAP_SUBJECTS), reason: oneOf(GAP_REASONS), topic: optional(text) })),
  omissions: list(object({ text, topic: optional(text), topicId: optional(text) })),
});

export interface SealedManifest extends Manifest {
  readonly checksum: string;
}

export function parseManifest(path: string, bytes: Buffer): SealedManifest {
  const { content, checksum } = unseal(path, bytes, MANIFEST);
  return { ...(content as Manifest), checksum };
}

export function parseIndex(path: string, bytes: Buffer): Index {
  return unseal(path, bytes, object({ first: count, last: count, spared: optional(list(tuple([count, count]))) }))
    .content as Index;
}
