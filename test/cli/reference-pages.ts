/**
 * Generates the pages in docs/reference/commands from the option tables. The notes between a page's two markers are
 * preserved.
 */
import fs from 'node:fs';
import path from 'node:path';
import { classOfTool } from '../../src/cli/java-classes.ts';
import { helpGroupOf, helpGroups, OTHERS } from '../../src/cli/oclif/help-groups.ts';
import { defaultModeNames, type Example, type OptionRow, type ToolTable } from '../../src/cli/options/table.ts';
import { plainName } from '../../src/cli/parser/parsed-options.ts';
import { ALL_TABLES } from '../../src/commands/all-options.ts';

export const FOLDER = path.resolve(import.meta.dirname, '../../docs/reference/commands');
export const FRONT_PAGE = path.resolve(FOLDER, '../commands.md');
const NOTES = '<!-- notes: kept when this page is regenerated -->';
const NOTES_PATTERN = /<!-- notes: .*-->([\s\S]*)<!-- end of notes -->/;
const NOTES_END = '<!-- end of notes -->';
const LIST = '## All commands\n';

const WIDTH = 130;
const TABLE_ROW = /^\|/;

/** Puts each description after its command, or above it if any line would be too long. */
function exampleLines(examples: readonly Example[]): string {
  const longest = Math.max(...examples.map(({ line }) => line.length));
  const isShort = examples.every(({ what }) => longest + what.length + 5 <= 100);
  if (!isShort) return examples.map(({ line, what }) => `# ${what}\n${line}\n`).join('');
  return examples.map(({ line, what }) => `${line.padEnd(longest)}   # ${what}\n`).join('');
}

/** Wraps prose between words and leaves tables unchanged. */
function wrapped(text: string): string {
  const wrap = (line: string): string => {
    if (line.length <= WIDTH || TABLE_ROW.test(line)) return line;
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
  const instead = row.replacedBy === undefined ? '' : `; use \`${row.replacedBy}\``;
  const otherwise =
    !row.default || row.replacedBy !== undefined ? '' : ` (default: \`${row.ktsDefault ?? row.default}\`)`;
  return `| \`${cell(defaultModeNames(row).join(', ') + value)}\` | ${cell(row.help)}${instead}${otherwise} |\n`;
}

function optionsTable(tool: string, rows: readonly OptionRow[]): string {
  const shown = rows.filter((row) => plainName(row.names[0] as string) !== 'help');
  if (shown.length === 0) return '';
  const groupOf = (row: OptionRow) =>
    helpGroupOf(tool, plainName(row.names[0] as string), row.replacedBy !== undefined);
  const groups = helpGroups(tool).filter((title) => shown.some((row) => groupOf(row) === title));
  const bodies = groups.map((title, at) => {
    const head = at === 0 && title === OTHERS ? '' : `| **${title}** | |\n`;
    return (
      head +
      shown
        .filter((row) => groupOf(row) === title)
        .map(optionCells)
        .join('')
    );
  });
  return `\n| Option | Description |\n|---|---|\n${bodies.join('')}`;
}

function usageOf(table: ToolTable): string {
  if (table.subcommands.length > 0) {
    const subcommands = table.subcommands.map((sub) => {
      const word = sub.word === undefined ? '' : ` ${sub.word.name}`;
      const what = sub.word === undefined ? '' : `\n\`${sub.word.name}\`: ${sub.word.help}.\n`;
      const head = `\n### ${table.name} ${sub.name}\n\n\`kts ${table.name} ${sub.name} [OPTIONS]${word}\`: ${sub.summary}.\n`;
      return `${head}${what}${optionsTable(table.name, sub.options)}`;
    });
    return `## Subcommands\n${subcommands.join('')}`;
  }
  const word = table.word === undefined ? '' : ` [${table.word.name}]`;
  const what = table.word === undefined ? '' : `\n\`${table.word.name}\`: ${table.word.help}.\n`;
  return `## Options\n\n\`kts ${table.name} [OPTIONS]${word}\`\n${what}${optionsTable(table.name, table.options)}`;
}

function listed(words: readonly string[]): string {
  return words.map((word) => `\`${word}\``).join(', ');
}

/** The scripts that do not reproduce the output of the original. */
const OWN_SCRIPTS = new Map([
  ['flume-ng', 'flume-ng'],
  ['mirror-maker', 'connect-mirror-maker.sh'],
  ['connect-distributed', 'connect-distributed.sh'],
  ['connect-standalone', 'connect-standalone.sh'],
]);

/** Describes the exit codes, and how the command behaves when it is called through Kafka's script name. */
function scriptingSection(table: ToolTable): string {
  const codes = `Exit codes: ${table.exitCodes ?? EXIT_CODES}.`;
  if (classOfTool(table.name) === undefined) return `## In scripts\n\n${codes}\n`;
  const own = OWN_SCRIPTS.get(table.name);
  if (own !== undefined)
    return `## In scripts\n\n${codes} Through the \`${own}\` script of \`kts shims\`, every error exits with 1, and a signal with 128 plus its number.\n`;
  const script = `kafka-${table.name}.sh`.replace('kafka-zookeeper', 'zookeeper');
  const rows = [...table.options, ...table.subcommands.filter((sub) => !sub.ktsOnly).flatMap((sub) => sub.options)];
  // Some options are ktsOnly only after a subcommand, because Kafka's tool accepts them before it.
  const known = new Set(rows.filter((row) => row.ktsOnly !== true).map((row) => row.names[0] as string));
  const ktsOptions = [...new Set(rows.map((row) => row.names[0] as string))].filter((name) => !known.has(name));
  const subcommands = table.subcommands.filter((sub) => sub.ktsOnly).map((sub) => sub.name);
  const hasWord = table.word !== undefined && !table.takesCommand;
  const unknown = [...ktsOptions, ...subcommands, ...(hasWord ? [table.word?.name as string] : [])];
  const isJoptsimple = table.parser === 'joptsimple';
  const help = isJoptsimple ? 'on stderr, with exit code 1' : `on stdout, with exit code ${table.strictHelpExit ?? 0}`;
  const lacks = unknown.length === 0 ? '' : ` Strict mode does not accept ${listed(unknown)}.`;
  return `## In scripts

${codes}

When called as \`${script}\` (see [shims](shims.md)), the command runs in strict mode: it prints the same output as Kafka's tool and exits with 0 or 1. Its help is printed ${help}.${lacks}
`;
}

const EXIT_CODES = '0 success, 1 failure, 2 invalid usage, 3 not found, 4 rejected, 5 unreachable, 6 partial success';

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

export function referencePage(table: ToolTable): string {
  const notes = notesOf(existing(pageFile(table.name)));
  const examples = table.examples.length === 0 ? '' : `\n\`\`\`\n${exampleLines(table.examples)}\`\`\`\n`;
  return `# kts ${table.name}

${table.summary.charAt(0).toUpperCase()}${table.summary.slice(1)}.
${examples}
${NOTES}
${notes === '' ? '' : `\n${notes}\n\n`}${NOTES_END}

${wrapped(`${usageOf(table)}\n${scriptingSection(table)}`)}`;
}

/** Returns the index page, whose text above the command list is preserved. */
export function frontPage(): string {
  const [introduction = ''] = existing(FRONT_PAGE).split(LIST);
  const rows = ALL_TABLES.map(({ name, summary }) => `| [${name}](commands/${name}.md) | ${cell(summary)} |\n`);
  return `${introduction.trimEnd()}\n\n${LIST}\n| Command | Description |\n|---|---|\n${rows.join('')}`;
}
