/**
 * A minimal, sequential streams group member. It takes its assigned tasks, commits their offsets, and releases them
 * before it reports doing so.
 */

import type { Seeded } from '../../../src/base/seeded.ts';
import type { ClusterClient } from '../../../src/client/cluster/cluster-client.ts';
import { Coordinators } from '../../../src/client/cluster/coordinator.ts';
import { isUnreachable } from '../../../src/client/unreachable-error.ts';
import { api } from '../../../src/network/api.ts';
import { ErrorCode, errorName, errorRow } from '../../../src/protocol/error-codes.ts';
import { KafkaError } from '../../../src/protocol/kafka-error.ts';
import { offsetCommitRequest, offsetCommitResponse } from '../../../src/protocol/messages/offset-commit.ts';
import {
  type StreamsGroupHeartbeatRequest,
  type StreamsGroupHeartbeatResponse,
  streamsGroupHeartbeatRequest,
  streamsGroupHeartbeatResponse,
} from '../../../src/protocol/messages/streams-group-heartbeat.ts';
import { pause } from '../../../src/runtime/scheduling/deadline.ts';
import type { SimProcess } from '../../support/sim/sim-process.ts';
import { clusterClient } from '../client.ts';
import type { MembersLedger } from '../members-ledger.ts';

export const STREAMS_GROUP = 'streams';
const HEARTBEAT = api(streamsGroupHeartbeatRequest, streamsGroupHeartbeatResponse);
const OFFSET_COMMIT = api(offsetCommitRequest, offsetCommitResponse);
/** The last version that names topics. */
const COMMIT_VERSION = 9;
const LEAVE_EPOCH = -1;
const STATIC_LEAVE_EPOCH = -2;
const REQUEST_MS = 3_000;
/** The errors that mean that the member was removed or replaced. */
const LOST: ReadonlySet<number> = new Set([
  ErrorCode.UNKNOWN_MEMBER_ID,
  ErrorCode.FENCED_MEMBER_EPOCH,
  ErrorCode.GROUP_ID_NOT_FOUND,
  ErrorCode.UNRELEASED_INSTANCE_ID,
  ErrorCode.FENCED_INSTANCE_ID,
]);

type TaskIds = NonNullable<StreamsGroupHeartbeatRequest['activeTasks']>;
type Tasks = Readonly<Record<'activeTasks' | 'standbyTasks' | 'warmupTasks', TaskIds>>;

const NO_TASKS: Tasks = { activeTasks: [], standbyTasks: [], warmupTasks: [] };
const NOTHING_NEW = { activeTasks: null, standbyTasks: null, warmupTasks: null };

export interface StreamsMemberOptions {
  readonly process: SimProcess;
  readonly bootstrapServers: string;
  readonly ledger: MembersLedger;
  readonly topology: StreamsGroupHeartbeatRequest['topology'];
  readonly topic: string;
  /** Null for a dynamic member. */
  readonly instanceId: string | null;
}

export class StreamsMember {
  readonly #options: StreamsMemberOptions;
  readonly #name: string;
  readonly #random: Seeded;
  readonly #cluster: ClusterClient;
  readonly #coordinators: Coordinators;
  #epoch = 0;
  #tasks = NO_TASKS;
  /** Whether the next heartbeat must list all tasks. */
  #mustReportTasks = true;
  #commits = 0;

  constructor(options: StreamsMemberOptions, name: string) {
    const { process, bootstrapServers } = options;
    this.#options = options;
    this.#name = name;
    this.#random = process.random.fork('streams member');
    this.#cluster = clusterClient({ runtime: process.runtime, random: this.#random, bootstrapServers }, name);
    this.#coordinators = new Coordinators(this.#cluster);
  }

  /** The partitions whose tasks it runs. */
  get active(): readonly number[] {
    return this.#tasks.activeTasks.flatMap(({ partitions }) => partitions);
  }

  async run(isOver: () => boolean): Promise<void> {
    const { runtime } = this.#options.process;
    let beatAtMs = 0;
    while (!isOver()) {
      const nowMs = runtime.clock.monotonicMs();
      if (nowMs >= beatAtMs) beatAtMs = nowMs + (await this.#beat());
      await this.#commit();
      await pause(runtime, this.#random.between(100, 500));
    }
    const isStatic = this.#options.instanceId !== null && this.#random.chance(0.7);
    const leaving = { ...this.#news(), ...NOTHING_NEW, memberEpoch: isStatic ? STATIC_LEAVE_EPOCH : LEAVE_EPOCH };
    if (this.#epoch > 0) await this.#send(leaving).catch(ignoreTransient);
  }

  /** Sends a heartbeat and returns the delay until the next one. */
  async #beat(): Promise<number> {
    const { ledger, process } = this.#options;
    const sentMs = process.world.nowMs;
    const response = await this.#send(this.#news()).catch(ignoreTransient);
    this.#mustReportTasks = response === undefined || response.errorCode !== ErrorCode.NONE;
    if (response === undefined) return 0;
    if (response.errorCode !== ErrorCode.NONE) {
      this.#refused(response);
      return 200;
    }
    if (this.#epoch > 0) ledger.confirmed(this.#name, sentMs);
    this.#epoch = response.memberEpoch;
    const { activeTasks, standbyTasks, warmupTasks } = response;
    if (activeTasks === null || standbyTasks === null || warmupTasks === null) return response.heartbeatIntervalMs;
    // Sometimes commit once more before releasing tasks.
    if (this.#random.chance(0.5)) await this.#commit();
    this.#take({ activeTasks, standbyTasks, warmupTasks }, sentMs);
    this.#mustReportTasks = true;
    return 0;
  }

  #news(): StreamsGroupHeartbeatRequest {
    const { instanceId, topology } = this.#options;
    const isNew = this.#epoch === 0;
    return {
      ...{ groupId: STREAMS_GROUP, memberId: this.#name, memberEpoch: this.#epoch, instanceId },
      ...{ endpointInformationEpoch: -1, rackId: null, userEndpoint: null, shutdownApplication: false },
      ...{ taskOffsets: null, taskEndOffsets: null, rebalanceTimeoutMs: isNew ? 10_000 : -1 },
      ...{ topology: isNew ? topology : null, processId: isNew ? this.#name : null, clientTags: isNew ? [] : null },
      ...(this.#mustReportTasks || isNew ? this.#tasks : NOTHING_NEW),
    };
  }

  #take(tasks: Tasks, requestedMs?: number): void {
    const { ledger, process } = this.#options;
    const before = this.active;
    this.#tasks = tasks;
    const { active } = this;
    process.world.say(process, () => `epoch ${this.#epoch}: tasks ${active.join()}`);
    ledger.revoked(
      this.#name,
      before.filter((one) => !active.includes(one)),
    );
    ledger.assigned(
      this.#name,
      active.filter((one) => !before.includes(one)),
      process.world.nowMs,
      requestedMs,
    );
  }

  #refused({ errorCode, errorMessage }: StreamsGroupHeartbeatResponse): void {
    if (LOST.has(errorCode)) {
      this.#take(NO_TASKS);
      this.#epoch = 0;
    } else if (!errorRow(errorCode).retriable)
      throw new Error(`a streams group refused its member: ${errorName(errorCode)}: ${errorMessage}`);
  }

  async #commit(): Promise<void> {
    const { active } = this;
    if (active.length === 0) return;
    const { ledger, process, topic, instanceId: groupInstanceId } = this.#options;
    const sent = ledger.committing(this.#name, { generation: this.#epoch }, process.world.nowMs);
    const committed = { committedOffset: ++this.#commits, committedLeaderEpoch: -1, committedMetadata: '' };
    const partitions = active.map((partitionIndex) => ({ partitionIndex, ...committed }));
    const request = {
      ...{ groupId: STREAMS_GROUP, memberId: this.#name, generationIdOrMemberEpoch: this.#epoch, groupInstanceId },
      topics: [{ name: topic, partitions }],
    };
    const response = await this.#coordinators
      .call(STREAMS_GROUP, OFFSET_COMMIT, request, {
        ...this.#once('commit'),
        maxVersion: COMMIT_VERSION,
        codeOf: ({ topics }) => topics[0]?.partitions[0]?.errorCode ?? ErrorCode.NONE,
      })
      .catch(ignoreTransient);
    const isTaken = response?.topics.every((one) => one.partitions.every(({ errorCode }) => errorCode === 0));
    if (isTaken === true) ledger.committed(sent);
  }

  #send(request: StreamsGroupHeartbeatRequest): Promise<StreamsGroupHeartbeatResponse> {
    const codeOf = ({ errorCode }: StreamsGroupHeartbeatResponse) => errorCode;
    return this.#coordinators.call(STREAMS_GROUP, HEARTBEAT, request, { ...this.#once('heartbeat'), codeOf });
  }

  #once(operation: string) {
    return { operation, once: true, deadline: this.#cluster.deadline(REQUEST_MS) };
  }
}

/** Ignores a missing coordinator and timeouts. */
function ignoreTransient(error: unknown): undefined {
  const isPassing = isUnreachable(error) || (error instanceof KafkaError && errorRow(error.code).retriable);
  if (!isPassing) throw error;
}
