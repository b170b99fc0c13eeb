/**
 * The format of records that a replica has set aside: a subdirectory of the partition directory, which Kafka ignores, with
 * segment files and a manifest. The manifest is written last and removed first, so a directory without one is garbage.
 */
import { join } from 'node:path';
import { KtsError } from '../../base/kts-error.ts';
import type { Files } from '../../runtime/runtime.ts';
import { LOG_SUFFIX, offsetOfName } from '../file-names.ts';

export const SET_ASIDE_PREFIX = 'set-aside-';
export const SET_ASIDE_MANIFEST = 'manifest.json';
const VERSION = 1;

export interface SetAsideManifest {
  readonly topic: string;
  readonly partition: number;
  readonly createdMs: number;
  /** The offset to which the log was truncated. */
  readonly truncatedTo: number;
  /** Records below this offset have been deleted, although their file may remain. */
  readonly startOffset: number;
  /** The offset after the last record that was kept. */
  readonly endOffset: number;
  /** The log end offset before the truncation. It is above `endOffset` if some records could not be kept. */
  readonly logEndOffset: number;
}

const NUMBERS = ['partition', 'createdMs', 'truncatedTo', 'startOffset', 'endOffset', 'logEndOffset'] as const;

export interface SetAsideSegment {
  readonly path: string;
  readonly baseOffset: number;
  readonly size: number;
}

export function encodeManifest(manifest: SetAsideManifest): string {
  return `${JSON.stringify({ version: VERSION, ...manifest })}\n`;
}

/** Returns null if the directory has no manifest, and throws a KtsError if the manifest is invalid. */
export function readManifest(files: Files, directory: string): SetAsideManifest | null {
  const path = join(directory, SET_ASIDE_MANIFEST);
  if (files.statSync(path) === null) return null;
  const text = files.readFileSync(path).toString('utf8');
  try {
    const { version, ...manifest } = JSON.parse(text.trim()) as SetAsideManifest & { version: unknown };
    const hasFields = typeof manifest.topic === 'string' && NUMBERS.every((key) => Number.isFinite(manifest[key]));
    if (version === VERSION && hasFields) return manifest;
  } catch {}
  throw new KtsError(`${path} is not a valid manifest of version ${VERSION}`, {
    hint: 'read the .log files beside it with kts dump-log',
  });
}

/** Returns the segment files in offset order. */
export function listSegments(files: Files, directory: string): SetAsideSegment[] {
  return files
    .listSync(directory)
    .sort()
    .flatMap((name) => {
      const path = join(directory, name);
      const baseOffset = offsetOfName(name, LOG_SUFFIX);
      return baseOffset < 0 ? [] : [{ path, baseOffset, size: files.statSync(path)?.size ?? 0 }];
    });
}
