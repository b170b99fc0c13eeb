/**
 * Generates the pages in docs/reference/commands from the option tables. A committed page has only what `--help` does not
 * show, and keeps the notes between its two markers. The site appends the examples and options. Common options are
 * described once, in docs/reference/commands.md, and a page only names them.
 */
import fs from 'node:fs';
import path from 'node:path';
import { helpGroupOf, helpGroups, OTHERS } from '../../src/cli/oclif/help-groups.ts';
import { DECODER_OPTIONS, FROM, TO, WHERE } from '../../src/cli/options/records.ts';
import { DECODING } from '../../src/cli/options/schemas.ts';
import {
  BROKERS,
  COMMAND_CONFIG,
  CONTROLLERS,
  DRY_RUN,
  defaultModeNames,
  type Example,
  HELP,
  type OptionRow,
  OUTPUT,
  SUMMARY_OUTPUT,
  TARGET_CLIENT,
  type ToolTable,
  tool,
  WATCH,
} from '../../src/cli/options/table.ts';
import { plainName } from '../../src/cli/parser/parsed-options.ts';
import { ALL_TABLES } from '../../src/commands/all-options.ts';

export const FOLDER = path.resolve(import.meta.dirname, '../../docs/reference/commands');
export const FRONT_PAGE = path.resolve(FOLDER, '../commands.md');
const NOTES = '<!-- notes -->';
const NOTES_PATTERN = /<!-- notes.*-->([\s\S]*)<!-- end of notes -->/;
const NOTES_END = '<!-- end of notes -->';
const GENERATED = '## All commands\n';
const COMMON_LINK = '[Common options](../commands.md#common-options)';

const WIDTH = 130;

/** Puts each description after its command, or above it if any line would be too long. */
function exampleLines(examples: readonly Example[]): string {
  const longest = Math.max(...examples.map(({ line }) => line.length));
  const isShort = examples.every(({ what }) => longest + what.length + 5 <= 100);
  if (!isShort) return examples.map(({ line, what }) => `# ${what}\n${line}\n`).join('');
  return examples.map(({ line, what }) => `${line.padEnd(longest)}   # ${what}\n`).join('');
}

/** Wraps prose between words. */
function wrapped(text: string): string {
  const wrap = (line: string): string => {
    if (line.length <= WIDTH) return line;
    const at = line.lastIndexOf(' ', WIDTH);
    return at <= 0 ? line : `${line.slice(0, at)}\n${wrap(line.slice(at + 1))}`;
  };
  return text.split('\n').map(wrap).join('\n');
}

function cell(text: string): string {
  return text.replaceAll('|', '\\|');
}

function optionCells(row: OptionRow): string {
  const value = row.arg === 'none' ? '' : row.arg === 'optional' ? ` [${row.metavar}]` : ` ${row.metavar}`;
  const otherwise = row.default ? ` (default: \`${row.ktsDefault ?? row.default}\`)` : '';
  return `| \`${cell(defaultModeNames(row).join(', ') + value)}\` | ${cell(row.help)}${otherwise} |\n`;
}

const TABLE_HEAD = '\n| Option | Description |\n|---|---|\n';
const nameOf = (row: OptionRow) => row.names[0] as string;
const listed = (words: readonly string[]) => words.map((word) => `\`${word}\``).join(', ');

/** The rows that a page names instead of describing them, followed by those that `tool` adds to them. */
const COMMON_ROWS = tool({
  name: '',
  parser: 'joptsimple',
  group: 'Setup',
  summary: '',
  examples: [],
  options: [BROKERS, CONTROLLERS, COMMAND_CONFIG, ...TARGET_CLIENT, OUTPUT, WATCH, DRY_RUN, FROM, TO, WHERE, HELP],
}).options;
const DECODING_ROWS = [...DECODING, ...DECODER_OPTIONS];
/** Rows are compared by their text, so a command that describes an option differently keeps its own row. */
const COMMON_CELLS = new Set([...COMMON_ROWS, SUMMARY_OUTPUT, ...DECODING_ROWS].map(optionCells));

const isCommon = (row: OptionRow) => COMMON_CELLS.has(optionCells(row));
/** Whether a page leaves the option out, because it follows from another option or every command has it. */
const isImplied = (row: OptionRow) =>
  ['help', 'version'].includes(plainName(nameOf(row))) || (row.isCommon === true && isCommon(row));

function sharedNames(rows: readonly OptionRow[]): string {
  const cells = new Set(rows.map(optionCells));
  const decoding = DECODING.every((row) => cells.has(optionCells(row))) ? DECODING.map(nameOf) : [];
  const names = rows
    .filter((row) => !decoding.includes(nameOf(row)))
    .map((row) => (row.help === SUMMARY_OUTPUT.help ? '--output text|json|yaml' : nameOf(row)));
  return listed(names) + (decoding.length === 0 ? '' : ' and the schema options');
}

function optionsTable(rows: readonly OptionRow[]): string {
  if (rows.length === 0) return '';
  const current = rows.filter((row) => row.replacedBy === undefined);
  const groups = helpGroups(rows).filter((title) => current.some((row) => helpGroupOf(row) === title));
  const hasHeadings = groups[0] !== OTHERS && groups.length > 1;
  const bodies = groups.map((title) => {
    const cells = current.filter((row) => helpGroupOf(row) === title).map(optionCells);
    return (hasHeadings ? `| **${title}** | |\n` : '') + cells.join('');
  });
  const deprecated = rows
    .filter((row) => row.replacedBy !== undefined)
    .map((row) => `\`${nameOf(row)}\` (use \`${row.replacedBy}\`)`);
  const table = bodies.length === 0 ? '' : TABLE_HEAD + bodies.join('');
  return table + (deprecated.length === 0 ? '' : `\nDeprecated: ${deprecated.join(', ')}.\n`);
}

/** Describes the rows that `isShared` rejects, and names the others after `label`. */
function optionsOf(all: readonly OptionRow[], label: string, isShared: (row: OptionRow) => boolean) {
  const rows = all.filter((row) => !isImplied(row));
  const own = rows.filter((row) => !isShared(row));
  const shared = rows.filter(isShared);
  return optionsTable(own) + (shared.length === 0 ? '' : `\n${label} ${sharedNames(shared)}.\n`);
}

function subcommandsOf({ name, subcommands }: ToolTable): string {
  const rows = subcommands.flatMap((sub) => sub.options).filter((row) => !isImplied(row) && !isCommon(row));
  const repeated = [...Map.groupBy(rows, optionCells).values()].flatMap((same) => same.slice(1, 2));
  const repeatedCells = new Set(repeated.map(optionCells));
  const isShared = (row: OptionRow) => isCommon(row) || repeatedCells.has(optionCells(row));
  const sections = subcommands.map((sub) => {
    const word = sub.word === undefined ? '' : ` ${sub.word.name}`;
    const what = sub.word === undefined ? '' : ` \`${sub.word.name}\`: ${sub.word.help}.`;
    const head = `\n## ${name} ${sub.name}${word}\n\n${capitalized(sub.summary)}.${what}\n`;
    return head + optionsOf(sub.options, 'Takes', isShared);
  });
  const below = repeated.length === 0 ? '' : ' and [Shared options](#shared-options)';
  const shared = repeated.length === 0 ? '' : `\n## Shared options\n${optionsTable(repeated)}`;
  return `See also ${COMMON_LINK}${below}.\n${sections.join('')}${shared}`;
}

function usageOf(table: ToolTable): string {
  if (table.subcommands.length > 0) return subcommandsOf(table);
  const word = table.word === undefined ? '' : ` [${table.word.name}]`;
  const what = table.word === undefined ? '' : `\n\`${table.word.name}\`: ${table.word.help}.\n`;
  const options = optionsOf(table.options, `${COMMON_LINK}:`, isCommon);
  return `## Options\n\n\`kts ${table.name} [OPTIONS]${word}\`\n${what}${options}`;
}

function capitalized(text: string): string {
  return text.charAt(0).toUpperCase() + text.slice(1);
}

/** The scripts that do not reproduce the output of the original. */
const OWN_SCRIPTS = new Map([
  ['flume-ng', 'flume-ng'],
  ['mirror-maker', 'connect-mirror-maker.sh'],
  ['connect-distributed', 'connect-distributed.sh'],
  ['connect-standalone', 'connect-standalone.sh'],
]);

/** Describes how the command behaves when it is called through the original's script name. */
function scriptOf(table: ToolTable): string {
  if (table.javaClasses === undefined) return '';
  const own = OWN_SCRIPTS.get(table.name);
  if (own !== undefined)
    return `\nThrough the \`${own}\` [shim](shims.md), every error exits with 1, and a signal with 128 plus its number.\n`;
  const script = `kafka-${table.name}.sh`.replace('kafka-zookeeper', 'zookeeper');
  const rows = [...table.options, ...table.subcommands.filter((sub) => !sub.ktsOnly).flatMap((sub) => sub.options)];
  // Some options are ktsOnly only after a subcommand, because Kafka's tool accepts them before it.
  const known = new Set(rows.filter((row) => row.ktsOnly !== true).map(nameOf));
  const ownRows = rows.filter((row) => !isImplied(row) && !isCommon(row));
  const ktsOptions = [...new Set(ownRows.map(nameOf))].filter((name) => !known.has(name));
  const subcommands = table.subcommands.filter((sub) => sub.ktsOnly).map((sub) => sub.name);
  const hasWord = table.word !== undefined && !table.takesCommand;
  const unknown = [...ktsOptions, ...subcommands, ...(hasWord ? [table.word?.name as string] : [])];
  const lacks = unknown.length === 0 ? '' : `, without ${listed(unknown)}`;
  return `\n\`${script}\` runs it in [strict mode](../commands.md#default-mode-and-strict-mode)${lacks}.\n`;
}

/** Returns the notes of an existing page. */
export function notesOf(page: string): string {
  return NOTES_PATTERN.exec(page)?.[1]?.trim() ?? '';
}

export function pageFile(name: string): string {
  return path.join(FOLDER, `${name}.md`);
}

function existing(file: string): string {
  return fs.existsSync(file) ? fs.readFileSync(file, 'utf8') : '';
}

/** Returns the committed page of a command. */
export function referencePage(table: ToolTable): string {
  const notes = notesOf(existing(pageFile(table.name)));
  const summary = `${capitalized(table.summary)}. \`kts ${table.name} --help\` lists the options and examples.\n`;
  const marked = notes === '' ? '' : `\n${NOTES}\n\n${notes}\n\n${NOTES_END}\n`;
  const codes = table.exitCodes === undefined ? '' : `\nExit codes: ${table.exitCodes}.\n`;
  return `# kts ${table.name}\n\n${wrapped(summary)}${marked}${wrapped(codes + scriptOf(table))}`;
}

/** Returns the examples and options of a command. */
export function commandHelp(table: ToolTable): string {
  const examples =
    table.examples.length === 0 ? '' : `## Examples\n\n\`\`\`\n${exampleLines(table.examples)}\`\`\`\n\n`;
  return examples + usageOf(table);
}

/** Returns the index page. Its text above the list of commands is preserved. */
export function frontPage(): string {
  const [introduction = ''] = existing(FRONT_PAGE).split(GENERATED);
  const rows = [...Map.groupBy(ALL_TABLES, ({ group }) => group)].map(
    ([group, tables]) => `| ${group} | ${tables.map(({ name }) => `[${name}](commands/${name}.md)`).join(', ')} |\n`,
  );
  return `${introduction.trimEnd()}

${GENERATED}
\`kts help all\` describes each in one line.

| Group | Commands |
|---|---|
${rows.join('')}`;
}

/** Returns the descriptions of the options that the commands' pages only name. */
export function commonOptions(): string {
  return `## Common options
${TABLE_HEAD}${COMMON_ROWS.map(optionCells).join('')}| **Schema options** | |
${DECODING.map(optionCells).join('')}| **Decoders** | |
${DECODER_OPTIONS.map(optionCells).join('')}
A command's page lists the common options that it takes, except for \`--help\`, \`--version\` and \`--debug\`, which every command
takes, and for these, which always accompany another option:

- A command that connects with \`--bootstrap-server\`, \`--schema-registry\` or \`--connect-url\` also takes \`--profile\` and \`--via\`.
- A command with \`--command-config\` also takes \`--command-property\`.
- A command with \`--output json\` also takes \`--json\`, and a command with \`--output csv\` also takes \`--raw-csv\`.
- A command with \`--watch\` also takes \`--fields\` and \`--sort\`.
- A command with \`--from\` also takes \`--from-beginning\`.
`;
}
