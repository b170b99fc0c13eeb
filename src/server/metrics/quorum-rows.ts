/** The state of this node in the metadata quorum, as a voter or an observer. */
import type { Histogram } from '../../base/histogram.ts';
import type { QuorumNode } from '../quorum/quorum-node.ts';
import { type Metric, metricsOf } from './metric.ts';

export interface MeasuredQuorum {
  readonly quorum: QuorumNode;
  /** The commit times of this node's controller; null without one. */
  readonly commitTimes: Histogram | null;
  readonly nowMs: number;
}

const { counter, gauge, max, mean, rate } = metricsOf<MeasuredQuorum>();

const RAFT = 'kafka.server:type=raft-metrics';
const CHANNEL = 'kafka.server:type=raft-channel-metrics';
const METADATA = 'kafka.server:type=broker-metadata-metrics';

const stateOf = ({ quorum }: MeasuredQuorum) => quorum.raft.standing();

export const QUORUM_ROWS: readonly Metric<MeasuredQuorum>[] = [
  gauge(
    'kafka_server_raftmetrics_current_state{current_state}',
    '1 for the role of this node in the quorum.',
    (source) => [[1, stateOf(source).state]],
    { also: ['kafka_server_raft_metrics_current_state_info'] },
  ),
  gauge(`${RAFT} current-leader`, 'The node that leads the quorum, -1 while none is known.', ({ quorum }) => {
    return quorum.raft.leaderAndEpoch().leaderId;
  }),
  gauge(`${RAFT} current-epoch`, 'The epoch of the quorum.', ({ quorum }) => quorum.raft.leaderAndEpoch().epoch),
  gauge(`${RAFT} current-vote`, 'The voter that this node has chosen in the epoch, -1 for none.', (source) => {
    return stateOf(source).votedId;
  }),
  gauge(`${RAFT} high-watermark`, 'The end of what the quorum has committed.', ({ quorum }) =>
    quorum.raft.highWatermark(),
  ),
  gauge(
    `${RAFT} log-end-offset`,
    'The end of the metadata log of this node.',
    (source) => stateOf(source).logEndOffset,
  ),
  gauge(
    `${RAFT} log-end-epoch`,
    'The epoch of the last record in the metadata log of this node.',
    (source) => stateOf(source).logEndEpoch,
  ),
  gauge(`${RAFT} number-of-voters`, 'Voters of the quorum.', ({ quorum }) => quorum.raft.voters().length),
  rate(`${RAFT} append-records-rate`, 'Records that this node appends as the leader, per second.', ({ quorum }) => {
    return quorum.raft.metrics.recordsAppended;
  }),
  rate(`${RAFT} fetch-records-rate`, 'Records that this node fetches from the leader, per second.', ({ quorum }) => {
    return quorum.raft.metrics.recordsFetched;
  }),
  mean(
    `${RAFT} commit-latency-avg`,
    'How long the active controller waits for a commit, in milliseconds.',
    ({ commitTimes }) => commitTimes,
  ),
  max(
    `${RAFT} commit-latency-max`,
    'The longest time that the active controller has waited for a commit, in milliseconds.',
    ({ commitTimes }) => commitTimes,
  ),
  mean(
    `${RAFT} election-latency-avg`,
    'How long elections take that this node has begun, in milliseconds.',
    ({ quorum }) => quorum.raft.metrics.electionTimes,
  ),
  max(
    `${RAFT} election-latency-max`,
    'How long the longest election took that this node has begun, in milliseconds.',
    ({ quorum }) => {
      return quorum.raft.metrics.electionTimes;
    },
  ),
  counter(`${CHANNEL} request-total`, 'Requests that this node has sent to the quorum.', ({ quorum }) => {
    return quorum.traffic.requests;
  }),
  counter(
    `${CHANNEL} response-total`,
    'Answers from the quorum to this node.',
    ({ quorum }) => quorum.traffic.responses,
  ),
  counter(
    `${CHANNEL} outgoing-byte-total`,
    'Bytes that this node has sent to the quorum.',
    ({ quorum }) => quorum.traffic.bytesOut,
  ),
  counter(
    `${CHANNEL} incoming-byte-total`,
    'Bytes that the quorum has answered to this node.',
    ({ quorum }) => quorum.traffic.bytesIn,
  ),
  gauge(
    `${METADATA} last-applied-record-offset`,
    'The last offset of the metadata that this node has.',
    ({ quorum }) => {
      return quorum.loader.image.offset;
    },
  ),
  gauge(
    `${METADATA} last-applied-record-timestamp`,
    'When the last metadata record of this node was written, in milliseconds since 1970.',
    ({ quorum }) => {
      return quorum.loader.image.timestampMs;
    },
  ),
  gauge(
    `${METADATA} last-applied-record-lag-ms`,
    'The age of the last metadata record of this node. A controller writes one each half second.',
    (source) => {
      const { timestampMs } = source.quorum.loader.image;
      return timestampMs < 0 ? null : Math.max(0, source.nowMs - timestampMs);
    },
  ),
];
