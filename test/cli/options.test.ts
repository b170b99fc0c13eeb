/** The option tables match Kafka's tools in names, arity, types, defaults and replacements. */
import { readFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import type { OptionRow } from '../../src/cli/options/table.ts';
import { ALL_TABLES } from '../../src/commands/all-options.ts';

interface RecordedOption {
  readonly names: readonly string[];
  readonly arg: string;
  readonly type?: string;
  readonly default?: string;
  readonly deprecated: boolean;
  readonly replacedBy?: string;
}

interface RecordedTool {
  readonly parser: string;
  readonly options: readonly RecordedOption[];
  readonly subcommands?: Readonly<Record<string, { readonly options: readonly RecordedOption[] }>>;
}

const FACTS = new URL('../fixtures/transcripts/options.json', import.meta.url);
const recorded = (JSON.parse(readFileSync(FACTS, 'utf8')) as { tools: Record<string, RecordedTool> }).tools;
/** All tools that Kafka also has, so that a new command is checked without being listed here. */
const TABLES = ALL_TABLES.filter(({ name }) => name in recorded);

function ourFacts(rows: readonly OptionRow[]) {
  return rows
    .filter((row) => !row.ktsOnly)
    .map((row) => ({
      names: row.names,
      arg: row.arg,
      number: row.type.startsWith('int'),
      default: row.default,
      deprecated: row.deprecated,
      replacedBy: row.replacedBy,
    }))
    .sort((a, b) => ((a.names[0] as string) < (b.names[0] as string) ? -1 : 1));
}

function theirFacts(options: readonly RecordedOption[]) {
  return options
    .map((option) => ({
      names: option.names,
      arg: option.arg,
      number: option.type?.startsWith('int') ?? false,
      // This default is random in each run.
      default: option.default?.startsWith('perf-consumer-') ? undefined : option.default,
      deprecated: option.deprecated,
      replacedBy: option.replacedBy,
    }))
    .sort((a, b) => ((a.names[0] as string) < (b.names[0] as string) ? -1 : 1));
}

describe('option tables', () => {
  it.each(TABLES.map((table) => [table.name, table] as const))('%s has the options of Kafka', (name, table) => {
    const facts = recorded[name] as RecordedTool;
    expect(table.parser).toBe(facts.parser);
    expect(ourFacts(table.options)).toEqual(theirFacts(facts.options));
    for (const [subName, sub] of Object.entries(facts.subcommands ?? {})) {
      const own = table.subcommands.find((command) => command.name === subName);
      expect(ourFacts(own?.options ?? [])).toEqual(theirFacts(sub.options));
    }
  });

  it('describe every option', () => {
    for (const table of TABLES) {
      const rows = [...table.options, ...table.subcommands.flatMap((command) => command.options)];
      for (const row of rows) expect(row.help, `${table.name} ${row.names[0]}`).toMatch(/\w/);
    }
  });
});
