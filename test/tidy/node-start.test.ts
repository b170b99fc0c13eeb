/**
 * Checks what a plain node loads before it serves its first client. Every module slows every start, so code for later
 * requests is loaded afterwards (internals/architecture.md, "Start and stop").
 */
import { expect, it } from 'vitest';
import { readSource } from './tree.ts';

/** The command, and the modules that `server/node` imports for a combined node. */
const ENTRIES = [
  'src/entry/start.ts',
  'src/commands/server-start/command.ts',
  'src/server/broker/broker-node.ts',
  'src/server/controller/controller-node.ts',
];

/** Code that is needed only by particular listeners, clients or groups, or by a test cluster. */
const LATER = [
  /^src\/coordinator\/(?:group|transaction|share)\//,
  /^src\/broker\/handlers\/(?:group|transaction|share)\//,
  /^src\/security\/(?:tls|sasl)\//,
  /^src\/server\/metrics\//,
  /^src\/addons\/(?:testing|lab)\//,
];

function loadedWith(entries: readonly string[]): ReadonlyMap<string, readonly string[]> {
  const loaded = new Map<string, readonly string[]>();
  const visit = (name: string, way: readonly string[]): void => {
    if (loaded.has(name)) return;
    loaded.set(name, way);
    for (const { kind, target } of readSource(name).imports) {
      if (kind === 'value' && target !== null) visit(target, [...way, name]);
    }
  };
  for (const entry of entries) visit(entry, []);
  return loaded;
}

it('a node starts without loading optional code', () => {
  const loaded = loadedWith(ENTRIES);
  const early = [...loaded].filter(([name]) => LATER.some((pattern) => pattern.test(name)));
  expect(early.map(([name, way]) => [...way.slice(-2), name].join(' → '))).toEqual([]);
});
