/** Every metric that a node exposes. To add one, add a row to its group and a counter field where the event happens. */

import { type MetricGroup, metricGroup } from '../../http/metrics/metric.ts';
import { CLEANER_ROWS } from './cleaner-rows.ts';
import { CLIENT_ROWS } from './client-rows.ts';
import { ClientSeries } from './client-series.ts';
import { CONTROLLER_ROWS } from './controller-rows.ts';
import { COORDINATOR_ROWS } from './coordinator-rows.ts';
import { EXPORTER_ROWS } from './exporter-rows.ts';
import { GROUP_ROWS } from './group-rows.ts';
import { LOG_ROWS } from './log-rows.ts';
import { MeasuredGroups } from './measured-groups.ts';
import type { MeasuredNode } from './measured-node.ts';
import { MEMORY_ROWS, measureMemory } from './memory-rows.ts';
import { AUTHENTICATION_ROWS, CONNECTION_ROWS, DATA_PATH_ROWS, OLD_CLIENT_ROWS, REQUEST_ROWS } from './network-rows.ts';
import { measurePartitions, PARTITION_ROWS } from './partition-rows.ts';
import { PROCESS_ROWS } from './process-rows.ts';
import { QUORUM_ROWS } from './quorum-rows.ts';
import { QUOTA_ROWS } from './quota-rows.ts';
import { TIERED_ROWS } from './tiered-rows.ts';
import { TOPIC_ROWS } from './topic-rows.ts';

export const NODE_METRICS: readonly MetricGroup<MeasuredNode, unknown>[] = [
  metricGroup({
    title: 'Partitions and replicas',
    source: ({ broker }) => broker && measurePartitions(broker),
    metrics: PARTITION_ROWS,
  }),
  metricGroup({ title: 'Topics', source: ({ broker }) => broker, metrics: TOPIC_ROWS }),
  metricGroup({
    title: 'Tiered storage',
    source: ({ broker }) => (broker?.tiered ? { ...broker, tiered: broker.tiered } : null),
    metrics: TIERED_ROWS,
  }),
  metricGroup({ title: 'Requests', source: ({ listeners }) => listeners.requestMetrics, metrics: REQUEST_ROWS }),
  metricGroup({ title: 'Old clients', source: ({ listeners }) => listeners.oldClients, metrics: OLD_CLIENT_ROWS }),
  metricGroup({ title: 'Connections', source: ({ listeners }) => listeners.servers, metrics: CONNECTION_ROWS }),
  metricGroup({
    title: 'Memory budget',
    source: ({ broker }) => (broker?.services.clientWatch ? measureMemory(broker.services.clientWatch) : null),
    metrics: MEMORY_ROWS,
  }),
  metricGroup({ title: 'Authentication', source: ({ listeners }) => listeners, metrics: AUTHENTICATION_ROWS }),
  metricGroup({
    title: 'Zero-copy and network threads',
    source: ({ listeners }) => listeners,
    metrics: DATA_PATH_ROWS,
  }),
  metricGroup({ title: 'Quotas', source: ({ listeners }) => listeners.quotas ?? null, metrics: QUOTA_ROWS }),
  metricGroup({
    title: 'Client telemetry',
    source: ({ broker }, slicer) => {
      const manager = broker?.services.clientMetrics ?? null;
      return manager === null ? null : ClientSeries.read(manager, slicer);
    },
    metrics: CLIENT_ROWS,
    others: (series) => series.metrics(),
  }),
  metricGroup({
    title: 'Controller',
    source: ({ controller, elections, runtime }) =>
      controller && { controller: controller.controller, elections, nowMs: runtime.clock.nowMs() },
    metrics: CONTROLLER_ROWS,
  }),
  metricGroup({
    title: 'Metadata quorum',
    source: ({ quorum, controller, runtime }) => ({
      quorum,
      commitTimes: controller?.controller.commitTimes ?? null,
      nowMs: runtime.clock.nowMs(),
    }),
    metrics: QUORUM_ROWS,
  }),
  metricGroup({
    title: 'Consumer groups',
    source: ({ broker, remoteEnds }, slicer) => broker && MeasuredGroups.read(broker, remoteEnds, slicer),
    metrics: GROUP_ROWS,
  }),
  metricGroup({ title: 'Coordinators', source: ({ broker }) => broker, metrics: COORDINATOR_ROWS }),
  metricGroup({
    title: 'Process',
    source: ({ watch }) => ({ watch, figures: watch.figures(), delay: watch.loopDelay() }),
    metrics: PROCESS_ROWS,
  }),
  metricGroup({
    title: 'Logs',
    source: ({ quorum, broker }) => ({ quorum, manager: broker?.services.logs ?? null }),
    metrics: LOG_ROWS,
  }),
  metricGroup({
    title: 'Log cleaner',
    source: ({ broker, runtime }) => broker && { manager: broker.services.logs, nowMs: runtime.clock.nowMs() },
    metrics: CLEANER_ROWS,
  }),
  metricGroup({ title: 'kafka_exporter metrics', source: ({ broker }) => broker, metrics: EXPORTER_ROWS }),
];
