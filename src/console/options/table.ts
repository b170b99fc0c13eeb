/**
 * The option table: one row per option of a tool. Parsing, help, completion and the reference derive from it. Names, arity,
 * types and defaults are Kafka's facts; the words are ours. `ktsOnly` rows exist in default mode only.
 */
export type OptionType = 'string' | 'int16' | 'int32' | 'int64' | 'double' | 'boolean' | 'file';

export interface OptionRow {
  /** The names with their dashes, the longest first. */
  readonly names: readonly string[];
  readonly arg: 'none' | 'required' | 'optional';
  readonly type: OptionType;
  /** The placeholder of the value in help. */
  readonly metavar: string;
  readonly help: string;
  /** Kafka's help calls the option required. The command decides when it really is. */
  readonly required: boolean;
  /** The default as text, as the tool has it. */
  readonly default: string | undefined;
  /** The option that has replaced this one. */
  readonly replacedBy: string | undefined;
  readonly deprecated: boolean;
  /** kts's own addition: unknown in strict mode. `wrapper`: taken by the script around Kafka's tool, so known in both. */
  readonly ktsOnly: boolean | 'wrapper';
  /** The option may be given several times. */
  readonly many: boolean;
  /** The option takes all arguments up to the next option. */
  readonly takesAll: boolean;
  /** The option is only valid together with one of these (without dashes), like joptsimple's availableIf. */
  readonly onlyWith: readonly string[];
}

export interface Exclusive {
  readonly options: readonly string[];
  readonly oneRequired: boolean;
}

export interface Subcommand {
  readonly name: string;
  readonly summary: string;
  readonly options: readonly OptionRow[];
  readonly exclusive: readonly Exclusive[];
  /** Its arguments without dashes. With `isCommand`, all that stands behind the first one belongs to it. */
  readonly word?: { readonly name: string; readonly help: string; readonly isCommand?: boolean };
  /** kts's own addition: unknown in strict mode. */
  readonly ktsOnly?: boolean;
}

export interface Example {
  readonly what: string;
  readonly line: string;
}

export interface ToolTable {
  readonly name: string;
  readonly parser: 'joptsimple' | 'argparse4j';
  readonly summary: string;
  readonly options: readonly OptionRow[];
  readonly subcommands: readonly Subcommand[];
  /** Exclusive options among those that stand before a subcommand. */
  readonly exclusive?: readonly Exclusive[];
  /** The argument without dashes that default mode accepts. */
  readonly word: { readonly name: string; readonly help: string } | undefined;
  readonly examples: readonly Example[];
  /** Arguments without an option are a command of the tool's own, in both modes. */
  readonly takesCommand?: boolean;
  /** Kafka's script works without any argument, whereas others print their usage then. */
  readonly worksBare?: boolean;
  /** Scripts call it, and people do not look for it: the first page of help leaves it out. */
  readonly hidden?: boolean;
  /** What its exit codes mean, where they are not those of all commands. */
  readonly exitCodes?: string;
  /** The exit code of Kafka's tool after its help, where it differs from that of other tools with the same parser. */
  readonly strictHelpExit?: number;
  /** Kafka's tool prints this behind its version. */
  readonly strictVersionNote?: string;
}

interface RowOptions {
  readonly short?: string;
  readonly type?: OptionType;
  readonly required?: boolean;
  readonly default?: string;
  readonly deprecated?: boolean;
  readonly replacedBy?: string;
  readonly ktsOnly?: boolean | 'wrapper';
  readonly many?: boolean;
  readonly takesAll?: boolean;
  readonly onlyWith?: readonly string[];
}

function row(name: string, arg: OptionRow['arg'], metavar: string, help: string, options: RowOptions): OptionRow {
  return {
    names: options.short === undefined ? [name] : [name, options.short],
    arg,
    type: options.type ?? (arg === 'none' ? 'boolean' : 'string'),
    metavar,
    help,
    required: options.required ?? false,
    default: options.default,
    replacedBy: options.replacedBy,
    deprecated: options.deprecated ?? options.replacedBy !== undefined,
    ktsOnly: options.ktsOnly ?? false,
    many: options.many ?? false,
    takesAll: options.takesAll ?? false,
    onlyWith: options.onlyWith ?? [],
  };
}

/** An option without a value. */
export function flag(name: string, help: string, options: RowOptions = {}): OptionRow {
  return row(name, 'none', '', help, options);
}

/** An option with a value. */
export function value(name: string, metavar: string, help: string, options: RowOptions = {}): OptionRow {
  return row(name, 'required', metavar, help, options);
}

/** An option whose value may be left out. */
export function maybe(name: string, metavar: string, help: string, options: RowOptions = {}): OptionRow {
  return row(name, 'optional', metavar, help, options);
}

interface ToolOptions extends Omit<ToolTable, 'subcommands' | 'word' | 'options'> {
  readonly options?: readonly OptionRow[];
  readonly subcommands?: readonly Subcommand[];
  readonly word?: { readonly name: string; readonly help: string };
}

const PROFILE = value('--profile', 'NAME', 'use this profile instead of the active one; see kts profile', {
  ktsOnly: true,
});
const RAW_CSV = flag('--raw-csv', "with --output csv: do not prefix cells that look like formulas with '", {
  ktsOnly: true,
});

/** Adds --profile to every command that connects to a cluster, and --raw-csv to every command that can print CSV. */
function withCompanions(rows: readonly OptionRow[], hasProfile: boolean): OptionRow[] {
  return rows.flatMap((row) => {
    if (row.names[0] === '--bootstrap-server' && hasProfile) return [row, PROFILE];
    return row.names[0] === '--output' && /\bcsv\b/i.test(row.help) ? [row, RAW_CSV] : [row];
  });
}

export function tool(table: ToolOptions): ToolTable {
  const subcommands = (table.subcommands ?? []).map((sub) => ({ ...sub, options: withCompanions(sub.options, true) }));
  // The --bootstrap-server of `kts profile` is a value to store, not a cluster to connect to.
  const options = withCompanions(table.options ?? [], table.name !== 'profile');
  return { ...table, options, subcommands, word: table.word };
}

export const BOOTSTRAP = value('--bootstrap-server', 'HOST:PORT,…', 'the brokers to ask first', { required: true });
/** For tools that can connect to brokers or controllers. */
export const BROKERS = value('--bootstrap-server', 'HOST:PORT,…', 'the brokers to ask first');
export const CONTROLLERS = value('--bootstrap-controller', 'HOST:PORT,…', 'the controllers to ask instead');
export const COMMAND_CONFIG = value('--command-config', 'FILE', 'properties for the client', { type: 'file' });
export const HELP = flag('--help', 'print this page');
export const VERSION = flag('--version', 'print the version');
export const OUTPUT = value(
  '--output',
  'FORMAT',
  'table, json, yaml, csv or text (default: a table on a terminal, else text)',
  {
    ktsOnly: true,
  },
);
export const WATCH = maybe('--watch', 'SECONDS', 'ask again every so many seconds (2 without a number)', {
  ktsOnly: true,
});
export const DRY_RUN = flag('--dry-run', 'only tell what would be done', { ktsOnly: true });
