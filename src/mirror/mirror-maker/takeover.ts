/** Finds out whether MirrorMaker has stopped, and how far it had copied. */
import { gapError } from '../../admin/completeness/gap-summary.ts';
import { describeTopicIfExists } from '../../admin/records/copy/target.ts';
import { KtsError } from '../../base/kts-error.ts';
import { mapConcurrently } from '../../base/map-concurrently.ts';
import type { ClusterClient } from '../../client/cluster/cluster-client.ts';
import { partitionKey } from '../../client/offsets.ts';
import { hasMembers, listGroupStates } from '../list-groups.ts';
import { findBounds, offsetIn, readRange } from '../read-range.ts';
import type { Flow } from './flow.ts';
import { nextOffsetIn, placeIn } from './records.ts';

const CONCURRENCY = 8;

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
  const places = ((await describeTopicIfExists(target, topic))?.partitions ?? []).map((_, partition) => ({
    topic,
    partition,
  }));
  const [ends, stable] = [await findBounds(target, places, 'end'), await findBounds(target, places, 'stable')];
  if (places.some((place) => offsetIn(stable, place) < offsetIn(ends, place)))
    throw new KtsError(`${topic} has an open transaction of MirrorMaker, which will time out`);
  const positions = new Map<string, number>();
  await mapConcurrently(
    places,
    async (place) => {
      for await (const records of readRange(target, place, 0, offsetIn(stable, place))) {
        for (const { key, value, offset } of records) {
          const copied = placeIn(key, flow.sourceAlias);
          if (copied === undefined) continue;
          const next = value === null ? 0 : nextOffsetIn(value);
          if (next === undefined)
            throw new KtsError(`offset ${offset} of ${topic}-${place.partition} is not a position`);
          positions.set(partitionKey(copied.topic, copied.partition), next);
        }
      }
    },
    CONCURRENCY,
  );
  return positions;
}
