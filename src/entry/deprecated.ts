/** Earlier names of exports, kept so that existing programs continue to work. */

import type { CancelResult } from '../admin/reassignment/cancel.ts';
import type { ReassignResult } from '../admin/reassignment/reassign.ts';
import { type ElectionResult, runLeaderElection } from '../admin/topics/elections.ts';
import { findUnhealthyTopics, type PartitionProblem } from '../admin/topics/topics.ts';
import { CorruptBatchError } from '../client/consumer/corrupt-batch-error.ts';
import type { OffsetResult } from '../client/offsets.ts';

/** @deprecated Use `runLeaderElection`. */
export const holdElections = runLeaderElection;

/** @deprecated Use `findUnhealthyTopics`. */
export const topicsInTrouble = findUnhealthyTopics;

/** @deprecated Use `CorruptBatchError`. */
export const DamagedBatchError = CorruptBatchError;
/** @deprecated Use `CorruptBatchError`. */
export type DamagedBatchError = CorruptBatchError;

/** @deprecated Use `CancelResult`. */
export type Cancelled = CancelResult;

/** @deprecated Use `ElectionResult`. */
export type Elections = ElectionResult;

/** @deprecated Use `OffsetResult`. */
export type OffsetAnswer = OffsetResult;

/** @deprecated Use `PartitionProblem`. */
export type PartitionTrouble = PartitionProblem;

/** @deprecated Use `ReassignResult`. */
export type Reassigned = ReassignResult;
