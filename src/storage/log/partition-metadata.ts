/**
 * `partition.metadata`: the topic id that a partition's directory belongs to. Kafka treats a directory without it as
 * stray.
 */
import { join } from 'node:path';
import { isUuid, type Uuid, ZERO_UUID } from '../../base/uuid.ts';
import type { Files } from '../../runtime/runtime.ts';
import { PARTITION_METADATA } from '../file-names.ts';

export function encodePartitionMetadata(topicId: Uuid): string {
  return `version: 0\ntopic_id: ${topicId}`;
}

export class CorruptPartitionMetadataError extends Error {
  override readonly name = 'CorruptPartitionMetadataError';
}

/** Null when the file is absent or empty, or, unless the last stop was `clean`, when it was not written to its end. */
export function readPartitionMetadata(files: Files, path: string, clean = true): Uuid | null {
  let text: string;
  try {
    text = files.readFileSync(path).toString('utf8');
  } catch (error) {
    if ((error as { code?: string }).code === 'ENOENT') return null;
    throw error;
  }
  if (text === '' || (!clean && isTorn(text))) return null;
  const match = /^version: (\d+)\r?\ntopic_id: ([\w-]{22})\s*$/.exec(text);
  if (match === null || match[1] !== '0' || !isUuid(match[2] as string)) {
    throw new CorruptPartitionMetadataError(
      `Malformed partition metadata file (${path}): it holds no version 0 and topic_id`,
    );
  }
  return match[2] as string;
}

/** The topic that a partition's directory names as its own. Null when it names none, or what it says cannot be read as one. */
export function topicIdOfDirectory(files: Files, directory: string): Uuid | null {
  try {
    return readPartitionMetadata(files, join(directory, PARTITION_METADATA));
  } catch (error) {
    if (error instanceof CorruptPartitionMetadataError) return null;
    throw error;
  }
}

/** A power cut may leave the file only partly on the disk; bytes that were never written read as zeros. */
function isTorn(text: string): boolean {
  const whole = encodePartitionMetadata(ZERO_UUID);
  const head = whole.slice(0, -ZERO_UUID.length);
  const found = text.replace(/\0+$/, '');
  if (found.length >= whole.length) return false;
  return head.startsWith(found) || (found.startsWith(head) && /^[\w-]*$/.test(found.slice(head.length)));
}
