/**
 * Every reading command and dashboard route against unhealthy clusters. Each answer must be right, or say what is missing.
 * rows.long.test.ts checks that the table is complete.
 */
import fs from 'node:fs';
import path from 'node:path';
import { afterAll, beforeAll, describe, type ExpectStatic, it, vi } from 'vitest';
import { type Dashboard, startDashboard } from '../../../src/addons/dashboard/server/dashboard.ts';
import { nodeRuntime } from '../../../src/runtime/node/node-runtime.ts';
import { runTool } from '../../support/run-tool.ts';
import { COMMAND_ROWS } from './command-rows.ts';
import { ROUTE_ROWS, type RouteRow } from './route-rows.ts';
import type { Pattern, Row } from './row.ts';
import { type Degraded, PLAIN_MODULE, STATES, type State, startDegraded, until } from './states.ts';

/** A request that only an outage keeps from succeeding waits this long. */
const TIMEOUT_MS = 8_000;
/** Lines on stderr that do not concern the completeness of a result. */
const REMARKS =
  /^(?:Processed a total.*|Consumer group .* has no active members\.|Share group .*|.*cannot be reached.*; retrying|kts: a dry run cannot check.*|)\n/gm;

const SASL = `security.protocol=SASL_PLAINTEXT
sasl.mechanism=PLAIN
sasl.jaas.config=${PLAIN_MODULE} required username="alice" password="secret";
`;

// The nodes of a test cluster do not look like those of kts, so `cluster status` cannot find their processes.
const pids = vi.hoisted(() => new Map<number, number>());
vi.mock(import('../../../src/commands/cluster/local/node-processes.ts'), async (original) => ({
  ...(await original()),
  runningNodes: () => pids,
}));

interface Answer {
  readonly code: number;
  readonly output: string;
  readonly notes: string;
}

function compact(output: string): string {
  try {
    return /^[[{]\s/.test(output) ? JSON.stringify(JSON.parse(output)) : output;
  } catch {
    return output;
  }
}

function connectionOf({ cluster, bootstrap, saslBootstrap }: Degraded, line: string): string[] {
  const config = (name: string) => ['--command-config', path.join(cluster.directory, `${name}.properties`)];
  if (line.startsWith('cluster status')) return ['--dir', cluster.directory];
  if (line.startsWith('delegation-tokens')) return ['--bootstrap-server', saslBootstrap, ...config('sasl')];
  return ['--bootstrap-server', bootstrap, ...(line.startsWith('replica-verification') ? [] : config('client'))];
}

async function runCommand(degraded: Degraded, line: string): Promise<Answer> {
  const args = line.split(' ').map((word) => word.replaceAll('_', ' '));
  const [name = '', ...rest] = args;
  const connection = connectionOf(degraded, line);
  const run = await runTool(name === 'metadata-shell' ? [name, ...connection, ...rest] : [...args, ...connection]);
  return { code: run.exitCode, output: compact(run.stdout), notes: run.stderr.replace(REMARKS, '') };
}

async function callRoute(
  { port }: Dashboard,
  { path: route, parameters, query = '', body }: RouteRow,
): Promise<Answer> {
  const filled = route.replace(/:(\w+)/g, (_, name: string) => parameters?.[name] ?? '');
  const init = body && { method: 'POST', headers: { 'content-type': 'application/json' }, body: JSON.stringify(body) };
  const response = await fetch(`http://127.0.0.1:${port}/api/clusters/c${filled}?${query}`, init);
  const output = await response.text();
  const { headers } = response;
  const inHeaders = headers.has('x-kts-gaps')
    ? [`${headers.get('x-kts-gaps')} ${headers.get('content-disposition')}`]
    : [];
  const inBody = output.matchAll(/"(?:message|error)":"(.*?)"/g).map(([, text]) => text);
  return { code: response.status, output, notes: [...inHeaders, ...inBody].join('\n') };
}

function check(
  assert: ExpectStatic,
  answer: Answer,
  row: Row,
  state: State,
  degraded: Degraded,
  success: number,
): void {
  const matching = (pattern: Pattern = /^/) =>
    assert.stringMatching(pattern instanceof RegExp ? pattern : pattern(degraded));
  const exception = row.except?.[state] ?? row;
  const expected = 'code' in exception && exception.isOptional && answer.code === success ? row : exception;
  assert(answer).toEqual(
    'right' in expected
      ? { code: success, output: matching(expected.right), notes: '' }
      : { code: expected.code, output: matching(expected.has), notes: matching(expected.says) },
  );
  assert(answer.notes).not.toContain('no broker responds');
}

describe.each(STATES)('%s', (state) => {
  let degraded: Degraded;
  let dashboard: Dashboard;

  beforeAll(async () => {
    degraded = await startDegraded(state);
    const properties = `default.api.timeout.ms=${TIMEOUT_MS}\nrequest.timeout.ms=${TIMEOUT_MS}\n`;
    fs.writeFileSync(path.join(degraded.cluster.directory, 'client.properties'), properties);
    fs.writeFileSync(path.join(degraded.cluster.directory, 'sasl.properties'), properties + SASL);
    pids.clear();
    for (const node of degraded.cluster.nodes) if (node.isRunning) pids.set(node.id, node.pid);
    const clusters = [{ name: 'c', settings: { bootstrapServers: degraded.bootstrap } }];
    dashboard = await startDashboard({ runtime: nodeRuntime, port: 0, clusters });
    // The dashboard needs a timeout to tell a lost quorum from a slow controller.
    await until(
      async () =>
        !(await callRoute(dashboard, { path: '/overview', right: /^/ })).output.includes('"quorum","reason":"pending"'),
    );
  }, 300_000);

  afterAll(async () => {
    await dashboard?.close();
    await degraded?.close();
  });

  it.concurrent.for(Object.entries(COMMAND_ROWS))('kts %s', async ([line, row], context) => {
    const run = async () => check(context.expect, await runCommand(degraded, line), row, state, degraded, 0);
    // `cluster status` gives each request only 1.5 s, which a loaded machine can exceed.
    await (line.startsWith('cluster status') ? vi.waitFor(run, { timeout: 30_000, interval: 500 }) : run());
  });

  it.concurrent.for(ROUTE_ROWS)('$path $parameters', async (row, context) => {
    check(context.expect, await callRoute(dashboard, row), row, state, degraded, 200);
  });
});
