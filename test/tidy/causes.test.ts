/** The tables of docs/reference/operate/diagnosis-*.md are generated from the causes. Run with `-u` to regenerate them. */
import fs from 'node:fs';
import path from 'node:path';
import { expect, it } from 'vitest';
import { CAUSES, definitionOf } from '../../src/addons/diagnosis/causes/all.ts';
import { CLIENT_CAUSES } from '../../src/addons/diagnosis/causes/cluster/clients.ts';
import { NODE_CAUSES } from '../../src/addons/diagnosis/causes/cluster/nodes.ts';
import { REPLICATION_CAUSES } from '../../src/addons/diagnosis/causes/cluster/replication.ts';
import { RESILIENCE_CAUSES } from '../../src/addons/diagnosis/causes/cluster/resilience.ts';
import type { Figures } from '../../src/addons/diagnosis/causes/definition.ts';
import { FLOW_CAUSES } from '../../src/addons/diagnosis/causes/flows.ts';
import { MEMBER_CAUSES } from '../../src/addons/diagnosis/causes/groups/members.ts';
import { OFFSET_CAUSES } from '../../src/addons/diagnosis/causes/groups/offsets.ts';
import { PROGRESS_CAUSES } from '../../src/addons/diagnosis/causes/groups/progress.ts';
import { EARLY_DELETION_CAUSES, LATE_DELETION_CAUSES } from '../../src/addons/diagnosis/causes/logs/retention.ts';
import { COMPACTION_CAUSES, STRAY_CAUSES, TIERED_CAUSES } from '../../src/addons/diagnosis/causes/logs/storage.ts';
import { BACKUP_CAUSES, CONNECTOR_CAUSES, MIRROR_CAUSES } from '../../src/addons/diagnosis/causes/services.ts';
import { MEMORY_CAUSES } from '../../src/addons/diagnosis/causes/traffic/memory.ts';
import { PAYLOAD_CAUSES, PRODUCER_CAUSES } from '../../src/addons/diagnosis/causes/traffic/records.ts';
import { LEAK_CAUSES, TOPIC_CAUSES } from '../../src/addons/diagnosis/causes/traffic/usage.ts';
import { UNIT_MS } from '../../src/base/duration.ts';
import { counted, countText } from '../../src/base/plural.ts';
import { ROOT, readSource } from './tree.ts';

type Name = keyof typeof CAUSES;

/** The tables of each page, in their order. The text around them is written by hand. */
const PAGES: Readonly<Record<string, readonly object[]>> = {
  cluster: [{ ...NODE_CAUSES, ...REPLICATION_CAUSES }, CLIENT_CAUSES, RESILIENCE_CAUSES],
  groups: [{ ...PROGRESS_CAUSES, ...MEMBER_CAUSES, ...OFFSET_CAUSES }],
  logs: [EARLY_DELETION_CAUSES, LATE_DELETION_CAUSES, COMPACTION_CAUSES, STRAY_CAUSES, TIERED_CAUSES],
  flows: [FLOW_CAUSES],
  traffic: [PAYLOAD_CAUSES, PRODUCER_CAUSES, TOPIC_CAUSES, { ...LEAK_CAUSES, ...MEMORY_CAUSES }],
  services: [CONNECTOR_CAUSES, MIRROR_CAUSES, BACKUP_CAUSES],
};
const TABLE = /^\| `cause` \|.*\n(?:\|.*\n)*/gm;

const NUMBERS = ['zero', 'one', 'two', 'three', 'four', 'five', 'six', 'seven', 'eight', 'nine', 'ten'];
const FRACTIONS: Readonly<Record<number, string>> = { 0.5: 'half', 0.25: 'a quarter', 0.1: 'a tenth' };
const UNITS = Object.entries({ day: UNIT_MS.d, hour: UNIT_MS.h, minute: UNIT_MS.m, second: UNIT_MS.s });

const FIGURES: Figures = {
  count: (count) => NUMBERS[count] ?? countText(count),
  times: (count) => (count === 2 ? 'twice' : `${FIGURES.count(count)} times`),
  fraction: (share) => FRACTIONS[share] ?? FIGURES.percent(share),
  percent: (share) => `${Number((100 * share).toFixed(2))}%`,
  size: (bytes) => `${bytes / 2 ** 30} GiB`,
  month: (ms) => new Date(ms).toLocaleDateString('en-US', { month: 'long', year: 'numeric', timeZone: 'UTC' }),
  span(ms) {
    const [unit, unitMs] = UNITS.find(([, unitMs]) => ms % unitMs === 0) ?? [];
    if (unit === undefined || unitMs === undefined) return `${ms} ms`;
    return ms === unitMs ? `${unit === 'hour' ? 'an' : 'a'} ${unit}` : counted(ms / unitMs, unit);
  },
};

function cellsOf(cause: Name): string[] {
  const { reference, thresholds } = definitionOf({ cause });
  const cells = typeof reference === 'function' ? reference(thresholds, FIGURES) : reference;
  return cells.map((cell) => cell.replace(/^./, (first) => first.toUpperCase()));
}

/** Causes with the same cells share a row. */
function tableOf(causes: object): string {
  const names = Object.keys(causes) as Name[];
  const [width = 0, ...otherWidths] = new Set(names.map((name) => cellsOf(name).length));
  expect(otherWidths, `all or none of ${names.join(', ')} must have a repair`).toEqual([]);
  const header = ['`cause`', ...['Reported when', 'Repair'].slice(0, width)];
  const label = (name: Name) => `\`${name}\`${CAUSES[name].needsGrace ? ' *' : ''}`;
  const rows = [...Map.groupBy(names, (name) => cellsOf(name).join(' | '))].map(
    ([cells, same]) => `| ${same.map(label).join(', ')} | ${cells} |\n`,
  );
  return `| ${header.join(' | ')} |\n|${'---|'.repeat(header.length)}\n${rows.join('')}`;
}

it.each(Object.entries(PAGES))('diagnosis-%s.md is up to date', async (name, causes) => {
  const file = path.join(ROOT, `docs/reference/operate/diagnosis-${name}.md`);
  const [page, tables] = [fs.readFileSync(file, 'utf8'), causes.map(tableOf)];
  expect(page.match(TABLE)).toHaveLength(tables.length);
  await expect(page.replace(TABLE, () => tables.shift() ?? '')).toMatchFileSnapshot(file);
});

it('lists each cause in one table', () => {
  const listed = Object.values(PAGES).flatMap((tables) => tables.flatMap(Object.keys));
  expect(listed.toSorted()).toEqual(Object.keys(CAUSES).toSorted());
});

it('gives each cause its own rank', () => {
  const byRank = Map.groupBy(Object.keys(CAUSES) as Name[], (name) => CAUSES[name].rank);
  expect([...byRank.values()].filter(({ length }) => length > 1)).toEqual([]);
});

it('keeps checks and Node modules out of the definitions, which the browser loads', () => {
  const loaded = new Set(['src/addons/diagnosis/wording/words.ts']);
  for (const name of loaded) {
    const imports = name.startsWith('src/') ? readSource(name).imports : [];
    for (const { target, specifier, kind } of imports) if (kind !== 'type') loaded.add(target ?? specifier);
  }
  const allowed = /^src\/(?:addons\/diagnosis\/(?:causes|wording)|base|admin\/topics)\/|^src\/config\/client-identity/;
  expect([...loaded].filter((name) => !allowed.test(name))).toEqual([]);
});
