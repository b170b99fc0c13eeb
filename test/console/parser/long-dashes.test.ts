/** Commands that were copied from a web page, which has made one long dash of two hyphens. */
import { beforeEach, describe, expect, it } from 'vitest';
import { storageTable } from '../../../src/commands/storage/options.ts';
import { topicsTable } from '../../../src/commands/topics/options.ts';
import type { ToolTable } from '../../../src/console/options/table.ts';
import { withoutLongDashes } from '../../../src/console/parser/long-dashes.ts';
import { commandContext, MemoryOutput, runTool } from '../../support/run-tool.ts';

let output: MemoryOutput;
beforeEach(() => {
  output = new MemoryOutput({});
});

const read = (table: ToolTable, line: string) =>
  withoutLongDashes(table, line.split(' '), commandContext({ output })).join(' ');

describe('a long dash', () => {
  it.each([
    ['–list —bootstrap-server a:1', '--list --bootstrap-server a:1'],
    ['−−create ―topic=x', '--create --topic=x'],
    ['–zookeeper z:1 –help', '--zookeeper z:1 --help'],
  ])('is read as hyphens in front of an option: %s', (typed, meant) => {
    expect(read(topicsTable, typed)).toBe(meant);
    expect(output.errors).toMatch(/^kts: treating typographic dashes as hyphens: --/);
  });

  it('stands for one hyphen before one letter', () => {
    expect(read(storageTable, 'info –c server.properties')).toBe('info -c server.properties');
  });

  it('stays where no option stands behind it', () => {
    expect(read(topicsTable, '--config x=–list – –quality')).toBe('--config x=–list – –quality');
    expect(output.errors).toBe('');
  });

  it.each(['default', 'strict'] as const)('is no obstacle for a tool (%s)', async (mode) => {
    const run = await runTool(['storage', 'random-uuid', '–help'], { mode });
    expect(run).toMatchObject({ exitCode: 0, stderr: expect.stringContaining('--help') });
  });
});
