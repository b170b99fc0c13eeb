/**
 * The command index matches the option tables. It is generated, so that a command starts without loading the tables of
 * the others. Run with `-u` to regenerate it. A new command goes to the end of its group in `kts --help`; to change the
 * order, move its line in src/commands/table.ts and regenerate.
 */
import fs from 'node:fs';
import path from 'node:path';
import { expect, it } from 'vitest';
import type { ToolTable } from '../../src/cli/options/table.ts';
import { COMMANDS } from '../../src/commands/table.ts';

const SOURCE = path.resolve(import.meta.dirname, '../../src');
const GENERATED = 'Generated from the option tables by test/commands/index.test.ts.';
const LINE_WIDTH = 120;

const exportOf = (name: string) => `${name.replace(/-(.)/g, (_, letter: string) => letter.toUpperCase())}Table`;
const keyOf = (name: string) => (name.includes('-') ? `'${name}'` : name);
const lines = <T>(items: readonly T[], lineOf: (item: T) => string) =>
  items.map((item) => `${lineOf(item)}\n`).join('');

const folders = fs
  .readdirSync(path.join(SOURCE, 'commands'))
  .filter((name) => fs.existsSync(path.join(SOURCE, 'commands', name, 'options.ts')));
const names = [...new Set([...Object.keys(COMMANDS), ...folders])].filter((name) => folders.includes(name));
const declared: ToolTable[] = await Promise.all(
  names.map(async (name) => (await import(`../../src/commands/${name}/options.ts`))[exportOf(name)]),
);
const tables = [...Map.groupBy(declared, (table) => table?.group).values()].flat();

function classesLine({ name, javaClasses = [''] }: ToolTable): string {
  const quoted = javaClasses.map((javaClass) => `'${javaClass}'`);
  const line = `  ${keyOf(name)}: [${quoted.join(', ')}],`;
  return line.length <= LINE_WIDTH ? line : `  ${keyOf(name)}: [\n${lines(quoted, (one) => `    ${one},`)}  ],`;
}

it('finds a table that is named after its folder in every options.ts', () => {
  expect(declared.map((table) => table?.name)).toEqual(names);
});

it('src/commands/table.ts is up to date', async () => {
  const withoutStrictMode = tables.filter((table) => table.javaClasses === undefined && !table.hasStrictMode);
  await expect(`/** Imports one command by its name. ${GENERATED} */
import type { CommandClass } from '../cli/command.ts';

export const COMMANDS: Readonly<Record<string, () => Promise<{ readonly default: CommandClass }>>> = {
${lines(tables, ({ name }) => `  ${keyOf(name)}: () => import('./${name}/command.ts'),`)}};

/** These commands replace no other program, so strict mode has nothing to reproduce. */
export const WITHOUT_STRICT_MODE: ReadonlySet<string | undefined> = new Set([
${lines(withoutStrictMode, ({ name }) => `  '${name}',`)}]);
`).toMatchFileSnapshot(path.join(SOURCE, 'commands/table.ts'));
});

it('src/commands/all-options.ts is up to date', async () => {
  await expect(`/** All tables, for help and completion. ${GENERATED} */
import type { ToolTable } from '../cli/options/table.ts';
${lines(names.toSorted(), (name) => `import { ${exportOf(name)} } from './${name}/options.ts';`)}
export const ALL_TABLES: readonly ToolTable[] = [
${lines(tables, ({ name }) => `  ${exportOf(name)},`)}];

export function tableOf(name: string): ToolTable | undefined {
  return ALL_TABLES.find((table) => table.name === name);
}
`).toMatchFileSnapshot(path.join(SOURCE, 'commands/all-options.ts'));
});

it('src/cli/tool-classes.ts is up to date', async () => {
  const withClasses = tables.filter((table) => table.javaClasses !== undefined);
  await expect(`/** The Java classes of each command. ${GENERATED} */
export const TOOL_CLASSES = {
${lines(withClasses, classesLine)}} as const;
`).toMatchFileSnapshot(path.join(SOURCE, 'cli/tool-classes.ts'));
});
