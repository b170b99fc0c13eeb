/** Finds out whether MirrorMaker has stopped, and how far it had copied. */
import { gapError } from '../../../admin/completeness/gap-summary.ts';
import { describeTopicIfExists } from '../../../admin/records/copy/target.ts';
import { readCommitted, stateEnds } from '../../../admin/state-topic/read.ts';
import { KtsError } from '../../../base/kts-error.ts';
import type { ClusterClient } from '../../../client/cluster/cluster-client.ts';
import { partitionKey } from '../../../client/offsets.ts';
import { hasMembers, listGroupStates } from '../list-groups.ts';
import { findBounds, offsetIn } from '../read-range.ts';
import type { Flow } from './flow.ts';
import { nextOffsetIn, placeIn } from './records.ts';

/** With `needsCertainty`, it throws if a coordinator does not respond. */
export async function isMirrorMakerRunning(
  target: ClusterClient,
  { workerGroup }: Flow,
  needsCertainty: boolean,
): Promise<boolean> {
  const { found, gaps } = await listGroupStates(target);
  const group = found.find(({ id }) => id === workerGroup);
  if (group === undefined && needsCertainty && gaps[0] !== undefined) throw gapError(gaps[0]);
  return group !== undefined && hasMembers(group);
}

/** Returns the next source offset of each partition, by `partitionKey`. */
export async function readPositions(target: ClusterClient, flow: Flow): Promise<Map<string, number>> {
  const topic = flow.offsets.name;
  const positions = new Map<string, number>();
  if ((await describeTopicIfExists(target, topic)) === undefined) return positions;
  const ends = await stateEnds(target, topic);
  const places = [...ends].map(([partition, end]) => ({ topic, partition, end }));
  const stable = await findBounds(target, places, 'stable');
  if (places.some((place) => offsetIn(stable, place) < place.end))
    throw new KtsError(`${topic} has an open transaction of MirrorMaker, which will time out`);
  for await (const records of readCommitted(target, topic, ends)) {
    for (const { key, value, partition, offset } of records) {
      const copied = placeIn(key, flow.sourceAlias);
      if (copied === undefined) continue;
      const next = value === null ? 0 : nextOffsetIn(value);
      if (next === undefined) throw new KtsError(`offset ${offset} of ${topic}-${partition} is not a position`);
      positions.set(partitionKey(copied.topic, copied.partition), next);
    }
  }
  return positions;
}
