/** The phrases that the wording of several areas shares. */

import { partitionText } from '../../admin/topics/partition-list.ts';
import { counted, countText } from '../../base/plural.ts';
import type { AffectedPartitions } from './finding.ts';

const NAMED = 3;

export const percent = (share: number): string => `${Math.round(100 * share)}%`;

export function someOf(names: readonly string[], count: number): string {
  return `${names.slice(0, NAMED).join(', ')}${count > NAMED ? ` and ${countText(count - NAMED)} more` : ''}`;
}

export function partitionsText({ count, partitions }: AffectedPartitions, state: string): string {
  return `${counted(count, 'partition')} ${count === 1 ? 'is' : 'are'} ${state}: ${someOf(partitions.map(partitionText), count)}`;
}

export function placeText(place: { topic: string; partition: number; partitionCount: number }): string {
  const others = place.partitionCount - 1;
  return `${partitionText(place)}${others > 0 ? ` (and ${counted(others, 'other partition')})` : ''}`;
}
