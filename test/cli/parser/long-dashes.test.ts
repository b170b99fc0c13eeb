/** Commands copied from web pages, which turn two hyphens into a typographic dash. */
import { beforeEach, describe, expect, it } from 'vitest';
import type { ToolTable } from '../../../src/cli/options/table.ts';
import { withoutLongDashes } from '../../../src/cli/parser/long-dashes.ts';
import { storageTable } from '../../../src/commands/storage/options.ts';
import { topicsTable } from '../../../src/commands/topics/options.ts';
import { commandContext, MemoryOutput, runTool } from '../../support/run-tool.ts';

let output: MemoryOutput;
beforeEach(() => {
  output = new MemoryOutput({});
});

const read = (table: ToolTable, line: string) =>
  withoutLongDashes(table, line.split(' '), commandContext({ output })).join(' ');

describe('a typographic dash', () => {
  it.each([
    ['–list —bootstrap-server a:1', '--list --bootstrap-server a:1'],
    ['−−create ―topic=x', '--create --topic=x'],
    ['–zookeeper z:1 –help', '--zookeeper z:1 --help'],
  ])('is read as hyphens before an option name: %s', (typed, meant) => {
    expect(read(topicsTable, typed)).toBe(meant);
    expect(output.errors).toMatch(/^kts: treating typographic dashes as hyphens: --/);
  });

  it('is read as one hyphen before a single letter', () => {
    expect(read(storageTable, 'info –c server.properties')).toBe('info -c server.properties');
  });

  it('is left unchanged if no option name follows', () => {
    expect(read(topicsTable, '--config x=–list – –quality')).toBe('--config x=–list – –quality');
    expect(output.errors).toBe('');
  });

  it.each(['default', 'strict'] as const)('is accepted by a command (%s)', async (mode) => {
    const run = await runTool(['storage', 'random-uuid', '–help'], { mode });
    expect(run).toMatchObject({ exitCode: 0, stderr: expect.stringContaining('--help') });
  });
});
