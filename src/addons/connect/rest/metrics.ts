/** The statuses of all tasks of the Connect cluster, in Prometheus' text format. */
import { familyHeader, labelValue } from '../../../base/prometheus-text.ts';
import { type JobStatus, taskStatus, type WorkerParts } from '../worker/connector-views.ts';
import { CONNECTOR } from '../worker/job.ts';

const GAUGES: readonly (readonly [name: string, help: string, read: (status: JobStatus) => number])[] = [
  ['kts_connect_task_running', 'Whether the task is running.', ({ state }) => Number(state === 'RUNNING')],
  ['kts_connect_task_failed', 'Whether the task has failed.', ({ state }) => Number(state === 'FAILED')],
  ['kts_connect_task_warnings', "The warnings in the task's status.", ({ warnings }) => warnings?.length ?? 0],
  ['kts_connect_task_snapshot_rows', "The rows of the task's latest snapshot.", ({ snapshot }) => snapshot?.rows ?? 0],
];

export function metricsText(parts: WorkerParts): string {
  const tasks = parts.store
    .allJobs()
    .filter(({ task }) => task !== CONNECTOR)
    .map((job) => [`{connector="${labelValue(job.connector)}",task="${job.task}"}`, taskStatus(parts, job)] as const);
  return GAUGES.flatMap(([name, help, read]) => [
    familyHeader(name, help, 'gauge'),
    ...tasks.map(([labels, status]) => `${name}${labels} ${read(status)}\n`),
  ]).join('');
}
