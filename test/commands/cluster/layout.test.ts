import { expect, it } from 'vitest';
import {
  consecutivePorts,
  matchesExisting,
  type NodeRoles,
  planNodes,
  propertiesOf,
  propertiesText,
} from '../../../src/commands/cluster/layout.ts';

const ROLES: readonly NodeRoles[] = ['both', 'broker', 'controller'];

it('recognizes a cluster by the ports and properties that it was created with', () => {
  const ports = consecutivePorts(ROLES, 9192);
  const nodes = planNodes('/cluster', ROLES, () => ports.shift() as number);
  const made = new Map([
    ['num.partitions', '4'],
    ['ssl.principal.mapping.rules', String.raw`RULE:^CN=(\w+)$/$1/`],
  ]);
  const text = propertiesText(propertiesOf(nodes[0]!, nodes, made));
  const files = { readFileSync: () => Buffer.from(text) };
  const isSame = (port: number | undefined, overrides: ReadonlyMap<string, string> = made) =>
    matchesExisting(files, nodes, { port, overrides });
  expect([isSame(9192), isSame(undefined), isSame(9192, new Map())]).toEqual([true, true, true]);
  expect([isSame(9193), isSame(0), isSame(9192, new Map([['num.partitions', '5']]))]).toEqual([false, false, false]);
});
