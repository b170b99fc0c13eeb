/** AlterPartition: a leader proposes a new ISR. Each partition is validated separately. */
import type { Uuid } from '../../base/uuid.ts';
import {
  type MetadataImage,
  type PartitionImage,
  RECOVERED,
  RECOVERING,
  type TopicImage,
} from '../../metadata/image.ts';
import { applyPartitionChange } from '../../metadata/partition.ts';
import type { MetadataRecord } from '../../metadata/records.ts';
import { ErrorCode } from '../../protocol/error-codes.ts';
import type { AlterPartitionRequest } from '../../protocol/messages/alter-partition.ts';
import { checkBrokerEpoch } from '../brokers/heartbeat.ts';
import type { OperationContext, OperationResult } from '../operation.ts';
import { buildPartitionChange, type Election } from './change-builder.ts';
import { changeOptions, effectiveMinIsr, permittedElection } from './leadership.ts';

type Proposal = AlterPartitionRequest['topics'][number]['partitions'][number];

export interface AlteredPartition {
  readonly partitionIndex: number;
  readonly errorCode: number;
  readonly leaderId: number;
  readonly leaderEpoch: number;
  readonly isr: readonly number[];
  readonly leaderRecoveryState: number;
  readonly partitionEpoch: number;
}

export interface AlteredTopic {
  readonly topicId: Uuid;
  readonly partitions: readonly AlteredPartition[];
}

interface IsrMember {
  readonly brokerId: number;
  /** -1 if the leader does not know the epoch. */
  readonly brokerEpoch: number;
}

function membersOf(proposal: Proposal, apiVersion: number): readonly IsrMember[] {
  if (apiVersion >= 3) return proposal.newIsrWithEpochs;
  return proposal.newIsr.map((brokerId) => ({ brokerId, brokerEpoch: -1 }));
}

function isEligible(image: MetadataImage, member: IsrMember): boolean {
  const broker = image.brokers.get(member.brokerId);
  if (broker === undefined || broker.fenced || broker.inControlledShutdown) return false;
  return member.brokerEpoch === -1 || member.brokerEpoch === broker.epoch;
}

/** Returns the proposal's error code, or NONE if it is valid. */
function validateProposal(
  image: MetadataImage,
  partition: PartitionImage,
  proposal: Proposal,
  proposer: { readonly brokerId: number; readonly members: readonly IsrMember[] },
): number {
  const { leaderEpoch, partitionEpoch, leaderRecoveryState } = proposal;
  // A leader with a later epoch has metadata from a newer controller.
  if (leaderEpoch > partition.leaderEpoch || partitionEpoch > partition.partitionEpoch) {
    return ErrorCode.NOT_CONTROLLER;
  }
  if (leaderEpoch < partition.leaderEpoch) return ErrorCode.FENCED_LEADER_EPOCH;
  if (proposer.brokerId !== partition.leader) return ErrorCode.INVALID_REQUEST;
  if (partitionEpoch < partition.partitionEpoch) return ErrorCode.INVALID_UPDATE_VERSION;
  const isr = proposer.members.map((member) => member.brokerId);
  const wellFormed = new Set(isr).size === isr.length && isr.every((id) => partition.replicas.includes(id));
  if (!wellFormed || !isr.includes(partition.leader)) return ErrorCode.INVALID_REQUEST;
  const recovering = leaderRecoveryState === RECOVERING;
  if (leaderRecoveryState !== RECOVERED && !recovering) return ErrorCode.INVALID_REQUEST;
  if (recovering && (isr.length > 1 || partition.leaderRecoveryState === RECOVERED)) return ErrorCode.INVALID_REQUEST;
  if (!proposer.members.every((member) => isEligible(image, member))) return ErrorCode.INELIGIBLE_REPLICA;
  return ErrorCode.NONE;
}

function result(partition: PartitionImage): AlteredPartition {
  return {
    partitionIndex: partition.partitionId,
    errorCode: ErrorCode.NONE,
    leaderId: partition.leader,
    leaderEpoch: partition.leaderEpoch,
    isr: partition.isr,
    leaderRecoveryState: partition.leaderRecoveryState,
    partitionEpoch: partition.partitionEpoch,
  };
}

function rejection(partitionIndex: number, errorCode: number): AlteredPartition {
  return {
    partitionIndex,
    errorCode,
    leaderId: 0,
    leaderEpoch: 0,
    isr: [],
    leaderRecoveryState: 0,
    partitionEpoch: 0,
  };
}

interface ProposalOutcome {
  readonly record: MetadataRecord | null;
  readonly result: AlteredPartition;
}

/** A topic and its configs, which are looked up once for all of its proposals. */
interface ConfiguredTopic {
  readonly topic: TopicImage;
  readonly minIsr: number;
  readonly election: Election;
}

function configuredTopic({ image, config }: OperationContext, topicId: Uuid): ConfiguredTopic | undefined {
  const topic = image.topics.byId(topicId);
  if (topic === undefined) return undefined;
  return { topic, minIsr: effectiveMinIsr(image, config, topic), election: permittedElection(image, config, topic) };
}

function alterOne(
  context: OperationContext,
  request: AlterPartitionRequest,
  configured: ConfiguredTopic | undefined,
  proposal: Proposal,
  apiVersion: number,
): ProposalOutcome {
  const { image } = context;
  const reject = (code: number): ProposalOutcome => ({
    record: null,
    result: rejection(proposal.partitionIndex, code),
  });
  if (configured === undefined) return reject(ErrorCode.UNKNOWN_TOPIC_ID);
  const { topic, minIsr, election } = configured;
  const partition = topic.partitions[proposal.partitionIndex];
  if (partition === undefined) return reject(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION);
  const members = membersOf(proposal, apiVersion);
  const code = validateProposal(image, partition, proposal, { brokerId: request.brokerId, members });
  if (code !== ErrorCode.NONE) return reject(code);
  const record = buildPartitionChange({
    ...changeOptions(context, { topic, partition }, minIsr),
    election,
    targetIsr: members.map((member) => member.brokerId),
    targetRecoveryState: proposal.leaderRecoveryState,
  });
  if (record === null || record.type !== 'partitionChange') return { record: null, result: result(partition) };
  const after = applyPartitionChange(partition, record.value);
  // The new ISR may complete a reassignment that removes the proposing leader.
  if (after.leader !== request.brokerId) {
    return { record, result: rejection(proposal.partitionIndex, ErrorCode.NEW_LEADER_ELECTED) };
  }
  return { record, result: result(after) };
}

export function alterPartition(
  context: OperationContext,
  request: AlterPartitionRequest,
  apiVersion: number,
): OperationResult<AlteredTopic[]> {
  checkBrokerEpoch(context.image, request.brokerId, request.brokerEpoch);
  const records: MetadataRecord[] = [];
  const response = request.topics.map(({ topicId, partitions }) => {
    const topic = configuredTopic(context, topicId);
    const alter = (proposal: Proposal): AlteredPartition => {
      const outcome = alterOne(context, request, topic, proposal, apiVersion);
      if (outcome.record !== null) records.push(outcome.record);
      return outcome.result;
    };
    return { topicId, partitions: partitions.map(alter) };
  });
  return { records, response, isDivisible: true };
}
