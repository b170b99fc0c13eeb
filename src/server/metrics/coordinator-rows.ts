/** How long the coordinators of a broker take to load the partitions that it begins to lead, and to keep the state of share groups. */
import type { Histogram } from '../../base/histogram.ts';
import type { BrokerParts } from '../broker/broker-node.ts';
import { type Metric, metricsOf } from './metric.ts';

const { counter, max, mean, rate } = metricsOf<BrokerParts>();

const SHARE = 'share-coordinator-metrics';
const WRITES = 'Writes of the state of share partitions';

function loadRows(type: string, what: string, times: (broker: BrokerParts) => Histogram): Metric<BrokerParts>[] {
  const name = `kafka.server:type=${type} partition-load-time`;
  return [
    mean(`${name}-avg`, `How long partitions of ${what} take to load, in milliseconds.`, times),
    max(`${name}-max`, `The longest time that a partition of ${what} took to load, in milliseconds.`, times),
  ];
}

export const COORDINATOR_ROWS: readonly Metric<BrokerParts>[] = [
  ...loadRows('group-coordinator-metrics', 'groups', ({ groups }) => groups.loadTimes),
  ...loadRows('transaction-coordinator-metrics', 'transactional ids', ({ transactions }) => transactions.loadTimes),
  ...loadRows(SHARE, 'the state of share groups', ({ shareStates }) => shareStates.loadTimes),
  counter(`kafka.server:type=${SHARE} write-total`, `${WRITES}.`, ({ shareStates }) => shareStates.writeTimes.count),
  rate(
    `kafka.server:type=${SHARE} write-rate`,
    `${WRITES}, per second.`,
    ({ shareStates }) => shareStates.writeTimes.count,
  ),
  mean(
    `kafka.server:type=${SHARE} write-latency-avg`,
    'How long such a write takes, in milliseconds.',
    ({ shareStates }) => shareStates.writeTimes,
  ),
  max(
    `kafka.server:type=${SHARE} write-latency-max`,
    'The longest time that such a write took, in milliseconds.',
    ({ shareStates }) => shareStates.writeTimes,
  ),
];
