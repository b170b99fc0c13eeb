/**
 * Lists the names that programs and scripts use, so that adding or removing one is deliberate. It includes the client's methods
 * and options, but not their types.
 */
import { expect, it } from 'vitest';
import { publicMembers } from '../../../scripts/reference/client-api.ts';
import { ROUTES as CONNECT_ROUTES } from '../../../src/addons/connect/rest/routes.ts';
import { ROUTES as DASHBOARD_ROUTES } from '../../../src/addons/dashboard/server/features.ts';
import { TOOLS } from '../../../src/addons/mcp/tools.ts';
import { ROUTES as REGISTRY_ROUTES } from '../../../src/addons/registry/http/routes.ts';
import { EXIT } from '../../../src/base/kts-error.ts';
import type { OptionRow } from '../../../src/cli/options/table.ts';
import { ALL_TABLES } from '../../../src/commands/all-options.ts';
import * as broker from '../../../src/entry/broker.ts';
import * as client from '../../../src/entry/client.ts';
import * as connect from '../../../src/entry/connect.ts';
import * as index from '../../../src/entry/index.ts';
import * as kafkajs from '../../../src/entry/kafkajs.ts';
import * as plugin from '../../../src/entry/plugin.ts';
import * as schemas from '../../../src/entry/schemas.ts';
import * as testing from '../../../src/entry/testing.ts';

const MODULES = { client, broker, schemas, kafkajs, testing, plugin, connect };

function exportLines(): string[] {
  return Object.entries(MODULES).flatMap(([module, exports]) =>
    Object.keys(exports).map((name) => `export kts/${module} ${name}`),
  );
}

/** The options that many commands share take one line for each command. */
function commandLines(command: string, options: readonly OptionRow[]): string[] {
  const spellings = (row: OptionRow) => [...row.names, row.ktsAlias, row.ktsShort].filter(Boolean).join('|');
  const usage = (row: OptionRow) =>
    `${spellings(row)}${{ none: '', optional: ' [VALUE]', required: ' VALUE' }[row.arg]}`;
  const common = options.filter((row) => row.isCommon).map(spellings);
  const own = options
    .filter((row) => !row.isCommon)
    .map((row) => `option ${command} ${usage(row)}${row.many ? '…' : ''}`);
  return [['command', command, ...common].join(' '), ...own];
}

function routeLines(service: string, routes: Readonly<Record<string, object>>): string[] {
  return Object.entries(routes).flatMap(([path, handlers]) =>
    Object.keys(handlers).map((method) => `route ${service} ${path} ${method}`),
  );
}

it('matches surface.txt', async () => {
  const lines = [
    ...exportLines(),
    ...publicMembers().map(({ owner, name }) => `member ${owner}: ${name}`),
    ...ALL_TABLES.flatMap(({ name, options, subcommands }) => [
      ...commandLines(name, options),
      ...subcommands.flatMap((subcommand) => commandLines(`${name} ${subcommand.name}`, subcommand.options)),
    ]),
    ...Object.entries(EXIT).map(([name, code]) => `exit ${code} ${name}`),
    ...DASHBOARD_ROUTES.map(({ method, path }) => `route dashboard /api${path} ${method.toUpperCase()}`),
    ...routeLines('registry', REGISTRY_ROUTES),
    ...routeLines('connect', CONNECT_ROUTES),
    ...TOOLS.map(({ name }) => `tool mcp ${name}`),
  ];
  await expect(`${lines.sort().join('\n')}\n`).toMatchFileSnapshot('surface.txt');
});

it('exports every name of kts/client and kts/broker from the root', () => {
  expect(index).toMatchObject({ ...client, ...broker });
});
