/** Customises the headings and section order of oclif's help: usage, examples, then options grouped by purpose. */
import type { Command, Config, Interfaces } from '@oclif/core';
import { CommandHelp, Help } from '@oclif/core/help';
import { KAFKA_VERSION, KTS_VERSION } from '../../base/versions.ts';
import { wrapWords } from '../show/wrap-words.ts';
import { type Row, twoColumns, wrapCommand } from './lines.ts';
import { CLOSING, MORE, OVERVIEW } from './overview.ts';

/** Converts one of oclif's upper-case headings to sentence case. */
function sentenceCase(header: string): string {
  const words = header.replace(/ FLAGS$/, '').toLowerCase();
  return words.charAt(0).toUpperCase() + words.slice(1);
}

const OTHERS_COLUMNS = 80;
const INDENT = 2;
const EXAMPLE_INDENT = '    ';
/** The maximum share of the width for option names, and for commands on the overview page. */
const OPTIONS_SHARE = 0.45;
const COMMANDS_SHARE = 0.6;

type Body = Parameters<CommandHelp['section']>[1];

export class ToolHelp extends CommandHelp {
  override section(header: string, body: Body): string {
    return super.section(sentenceCase(header), body);
  }

  override renderList(rows: (string | undefined)[][]): string {
    return twoColumns(rows as unknown as Row[], { columns: this.opts.maxWidth - INDENT, share: OPTIONS_SHARE });
  }

  /** Examples come before the list of options. */
  protected override sections() {
    const order = ['USAGE', 'EXAMPLES', 'ARGUMENTS', 'FLAGS', 'DESCRIPTION'];
    const all = super.sections();
    return order.flatMap((header) => all.filter((section) => section.header === header));
  }

  protected override args(args: Parameters<CommandHelp['args']>[0]) {
    const rows = args.map((arg): [string, string | undefined] => [arg.name, arg.description]);
    return rows.length === 0 ? undefined : rows;
  }

  protected override flagHelpLabel(flag: Command.Flag.Any): string {
    const value = flag.type === 'option' ? ` ${flag.helpValue}` : '';
    return `${flag.helpLabel}${value}`;
  }

  protected override usage(): string {
    return super.usage().replaceAll('$ ', '');
  }

  /** Prints each example as the command with its description below it. */
  protected override examples(examples: Command.Example[] | undefined): string | undefined {
    const rows = (examples ?? []).flatMap((example) =>
      typeof example === 'string'
        ? [example]
        : [
            ...wrapCommand(example.command, this.opts.maxWidth - INDENT),
            ...wrapWords(example.description, this.opts.maxWidth - INDENT - EXAMPLE_INDENT.length).map(
              (line) => EXAMPLE_INDENT + line,
            ),
          ],
    );
    return rows.length === 0 ? undefined : rows.join('\n');
  }
}

export interface HelpSettings {
  readonly columns: number;
  readonly colour: boolean;
  readonly print: (text: string) => void;
}

export class KtsHelp extends Help {
  readonly #print: (text: string) => void;
  readonly #columns: number;

  constructor(config: Config, settings: HelpSettings) {
    const options: Partial<Interfaces.HelpOptions> = {
      maxWidth: settings.columns,
      stripAnsi: !settings.colour,
      flagSortOrder: 'none',
      docopts: false,
    };
    super(config, options);
    this.CommandHelpClass = ToolHelp;
    this.#print = settings.print;
    this.#columns = settings.columns;
  }

  override section(header: string, body: Body): string {
    return super.section(sentenceCase(header), body);
  }

  override renderList(rows: (string | undefined)[][]): string {
    return twoColumns(rows as unknown as Row[], { columns: this.#columns - INDENT, share: COMMANDS_SHARE });
  }

  /** Wraps all lines except indented ones, which have already been wrapped. */
  protected override log(...lines: string[]): void {
    const text = lines.join(' ').split('\n');
    const wrapped = text.flatMap((line) => (line.startsWith(' ') ? [line] : wrapWords(line, this.#columns)));
    this.#print(`${wrapped.join('\n')}\n`);
  }

  protected override async showRootHelp(): Promise<void> {
    this.log(`kts ${KTS_VERSION}: Apache Kafka ${KAFKA_VERSION} in TypeScript. Usage: kts COMMAND [OPTIONS]`);
    const width = Math.max(...OVERVIEW.flatMap((group) => group.lines.map(([line]) => line.length)));
    for (const group of OVERVIEW) {
      const isWide = (this.#columns - INDENT) * COMMANDS_SHARE >= width + 'kts '.length;
      const rows = group.lines.map(([line, what]): [string, string] => [
        `kts ${isWide ? line.padEnd(width) : line}`,
        what,
      ]);
      this.log(this.section(group.title, rows));
    }
    this.log(`\n${MORE}\n${this.#others()}\n${CLOSING}`);
  }

  /** Lists the commands that the overview does not mention. */
  #others(): string {
    const above = OVERVIEW.flatMap(({ lines }) => lines.map(([line, what]) => `kts ${line} ${what};`)).join('');
    const names = this.config.commands
      .filter(({ id, hidden }) => !hidden && !id.includes(':') && !new RegExp(`kts ${id}(?![a-z-])`).test(above))
      .map(({ id }) => id);
    const lines: string[] = [];
    for (const name of names) {
      const last = lines.at(-1);
      if (last === undefined || last.length + name.length > Math.min(OTHERS_COLUMNS, this.#columns) - 3)
        lines.push(name);
      else lines[lines.length - 1] = `${last}, ${name}`;
    }
    return lines.join(',\n');
  }
}
