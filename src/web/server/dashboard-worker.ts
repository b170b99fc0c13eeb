/** The worker thread that runs the dashboard beside a node. See dashboard-thread.ts. */
import { causeText } from '../../base/logger.ts';
import { connectToMainThread } from '../../runtime/messaging-thread.ts';
import { nodeRuntime } from '../../runtime/node/node-runtime.ts';
import { type Dashboard, startDashboard } from './dashboard.ts';
import type { DashboardReport, DashboardThreadOptions } from './dashboard-thread.ts';

let dashboard: Dashboard | undefined;

async function start({ bootstrapServers, ...options }: DashboardThreadOptions): Promise<void> {
  try {
    const clusters = [{ name: 'local', settings: { bootstrapServers } }];
    dashboard = await startDashboard({ ...options, runtime: nodeRuntime, clusters, log: (log) => report({ log }) });
    report({ url: dashboard.url });
  } catch (error) {
    report({ failure: error instanceof Error ? error.message : causeText(error) });
  }
}

const report = connectToMainThread<DashboardThreadOptions | 'stop', DashboardReport>(async (message) => {
  if (message !== 'stop') return start(message);
  await dashboard?.close();
  report({ isStopped: true });
});
