/**
 * Groups adjacent segments to be cleaned into one, so that segments do not keep shrinking. A group must fit into
 * `segment.bytes` and stay within the limits on index size and relative offsets.
 */
import type { CleanerSource } from './cleaner-job.ts';

const MAX_RELATIVE_OFFSET = 0x7fffffff;

export interface GroupLimits {
  readonly segmentBytes: number;
  readonly segmentIndexBytes: number;
  /** The exclusive end of the range to clean. */
  readonly endOffset: number;
}

export interface SizedSource extends CleanerSource {
  /** The size of the larger of the segment's two indexes. */
  readonly indexBytes: number;
}

export function groupSegments<Source extends SizedSource>(sources: readonly Source[], limits: GroupLimits): Source[][] {
  const groups: Source[][] = [];
  let group: Source[] = [];
  let size = 0;
  let indexBytes = 0;
  for (const [i, source] of sources.entries()) {
    const first = group[0];
    const lastOffset = (sources[i + 1]?.baseOffset ?? limits.endOffset) - 1;
    const fits =
      first !== undefined &&
      size + source.size <= limits.segmentBytes &&
      indexBytes + source.indexBytes <= limits.segmentIndexBytes &&
      (source.size === 0 || lastOffset - first.baseOffset <= MAX_RELATIVE_OFFSET);
    if (!fits) {
      group = [];
      groups.push(group);
      size = 0;
      indexBytes = 0;
    }
    group.push(source);
    size += source.size;
    indexBytes += source.indexBytes;
  }
  return groups;
}
