/** Submits a connector's config through the command line, the library and the dashboard. */
import { afterAll } from 'vitest';
import { startDashboard } from '../../src/addons/dashboard/server/dashboard.ts';
import type { Broker } from '../../src/entry/broker.ts';
import { createConnectorAdmin } from '../../src/entry/client.ts';
import { nodeRuntime } from '../../src/runtime/node/node-runtime.ts';
import { runTool } from '../support/run-tool.ts';

/** Returns the config's problems, or an empty string. */
type Creator = (name: string, config: Record<string, string>, isDryRun: boolean) => Promise<string>;

const textOf = (problems: readonly object[]) => problems.map((problem) => JSON.stringify(problem)).join();

export async function connectorCreators({ bootstrapServers, connectUrl: url = '' }: Broker): Promise<Creator[]> {
  const admin = await createConnectorAdmin({ url });
  const clusters = [{ name: 'c', settings: { bootstrapServers }, connect: { url } }];
  const dashboard = await startDashboard({ runtime: nodeRuntime, port: 0, clusters, log: () => {} });
  afterAll(() => dashboard.close());
  return [
    async (name, config, isDryRun) => {
      const options = ['--name', name, '--connect-url', url, ...(isDryRun ? ['--dry-run'] : [])];
      const run = await runTool(['connectors', 'create', '-', ...options], { stdin: JSON.stringify(config) });
      return run.exitCode === 0 ? '' : run.stderr;
    },
    async (name, config, isDryRun) => {
      const plan = await admin.plan({ name, config });
      if (!isDryRun) await plan.apply();
      return textOf(plan.problems);
    },
    async (name, config, isDryRun) => {
      const route = `http://127.0.0.1:${dashboard.port}/api/clusters/c/changes/create-connector?dryRun=${isDryRun}`;
      const body = JSON.stringify({ name, config: JSON.stringify(config) });
      const response = await fetch(route, { method: 'POST', headers: { 'content-type': 'application/json' }, body });
      const { error, details } = (await response.json()) as { error?: string; details: { problems: object[] } };
      return error ?? textOf(details.problems);
    },
  ];
}
