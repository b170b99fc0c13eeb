/** A new command or route needs a row in the table of readers.long.test.ts, or a reason why it has none. */
import { expect, it } from 'vitest';
import { ROUTES } from '../../../src/addons/dashboard/server/features.ts';
import { tableOf } from '../../../src/commands/all-options.ts';
import { COMMANDS } from '../../../src/commands/table.ts';
import { COMMAND_ROWS, OTHER_COMMANDS } from './command-rows.ts';
import { OTHER_ROUTES, ROUTE_ROWS } from './route-rows.ts';

const CLUSTER_PATH = '/clusters/:cluster';

it('has a row or a reason for every command and subcommand', () => {
  const others = Object.values(OTHER_COMMANDS).flat();
  const names = Object.keys(COMMANDS).flatMap((name) => {
    const subcommands = others.includes(name) ? [] : (tableOf(name)?.subcommands ?? []);
    return subcommands.length === 0 ? [name] : subcommands.map((subcommand) => `${name} ${subcommand.name}`);
  });
  const withoutRow = names.filter(
    (name) => !Object.keys(COMMAND_ROWS).some((line) => `${line} `.startsWith(`${name} `)),
  );
  expect(withoutRow.sort(), 'add a row to command-rows.ts').toEqual(others.sort());
});

it('has a row or a reason for every route that reads from a cluster', () => {
  const reading = ROUTES.filter(
    ({ method, action }) => method === 'get' || action === 'view' || action === 'read-messages',
  );
  const paths = reading.flatMap(({ path }) => (path.startsWith(CLUSTER_PATH) ? [path.slice(CLUSTER_PATH.length)] : []));
  const withoutRow = paths.filter((path) => !ROUTE_ROWS.some((row) => row.path === path));
  expect(withoutRow.sort(), 'add a row to route-rows.ts').toEqual(Object.values(OTHER_ROUTES).flat().sort());
});
