/** The offsets of members' task state, as reported in their heartbeats. */
import { ErrorCode } from '../../../protocol/error-codes.ts';
import { KafkaError } from '../../../protocol/kafka-error.ts';
import type { StreamsGroupHeartbeatRequest } from '../../../protocol/messages/streams-group-heartbeat.ts';

/** Offsets by subtopology and partition. */
export type OffsetsOfTasks = ReadonlyMap<string, ReadonlyMap<number, number>>;
type ReportedOffsets = NonNullable<StreamsGroupHeartbeatRequest['taskOffsets']>;

export interface TaskOffsets {
  readonly offsets: OffsetsOfTasks;
  readonly endOffsets: OffsetsOfTasks;
}

const NOTHING: TaskOffsets = { offsets: new Map(), endOffsets: new Map() };

/** Fields that the heartbeat omits stay unchanged. Returns null if it reports no offsets. */
export function reportedOffsets(
  previous: TaskOffsets | undefined,
  { taskOffsets, taskEndOffsets }: StreamsGroupHeartbeatRequest,
): TaskOffsets | null {
  if (taskOffsets === null && taskEndOffsets === null) return null;
  const { offsets, endOffsets } = previous ?? NOTHING;
  return {
    offsets: taskOffsets === null ? offsets : byTask(taskOffsets),
    endOffsets: taskEndOffsets === null ? endOffsets : byTask(taskEndOffsets),
  };
}

function byTask(reported: ReportedOffsets): OffsetsOfTasks {
  const offsets = new Map<string, Map<number, number>>();
  for (const { subtopologyId, partition, offset } of reported) {
    const partitions = offsets.get(subtopologyId) ?? new Map<number, number>();
    if (partitions.has(partition)) {
      const task = `subtopology ${subtopologyId} and partition ${partition}`;
      throw new KafkaError(ErrorCode.INVALID_REQUEST, `Task offsets contain a duplicate entry for ${task}.`);
    }
    offsets.set(subtopologyId, partitions.set(partition, offset));
  }
  return offsets;
}
