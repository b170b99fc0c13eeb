/** No command ignores a positional argument in default mode. */
import { expect, it } from 'vitest';
import { Command } from '../../../src/cli/command.ts';
import type { ToolTable } from '../../../src/cli/options/table.ts';
import { maxArguments } from '../../../src/cli/parser/positionals.ts';
import { ALL_TABLES } from '../../../src/commands/all-options.ts';
import { runCommand } from '../../../src/commands/run-command.ts';
import { commandContext, runTool } from '../../support/run-tool.ts';

/** Returns the topic that the command would see. The real command does not run, because it might stop or start nodes. */
async function parse(line: string, mode: 'default' | 'strict' = 'default'): Promise<string> {
  const [name, ...argv] = line.split(' ');
  class Probe extends Command {
    static readonly table = ALL_TABLES.find((table) => table.name === name) as ToolTable;
    async run() {}
    render() {
      this.context.output.out(this.options.values('topic').join());
    }
  }
  const context = commandContext({ mode });
  await runCommand(Probe, argv, context);
  return context.output.text;
}

const USAGES = ALL_TABLES.flatMap(({ name, word, subcommands }) =>
  subcommands.length === 0
    ? [{ name, word }]
    : subcommands.map((sub) => ({ name: `${name} ${sub.name}`, word: sub.word })),
);

it.each(USAGES.filter(({ word }) => !word?.isCheckedByCommand && Number.isFinite(maxArguments(word))))(
  '$name rejects an argument that its usage does not show',
  async ({ name, word }) => {
    await expect(parse(`${name} ${'a '.repeat(maxArguments(word))}stray`)).rejects.toMatchObject({
      exitCode: 2,
      message: expect.stringContaining("'stray'"),
    });
  },
);

it('rejects an extra argument in the commands that check their own', async () => {
  const lines = [
    ...['connect', 'connect-distributed', 'mirror-maker', 'schema-registry'].map((name) => `${name} missing`),
    ...['efak status', 'completion bash', 'ui-access list'],
  ];
  const checking = USAGES.filter(({ word }) => word?.isCheckedByCommand).map(({ name }) => name);
  // flume-ng warns instead, because published commands have stray arguments.
  expect(checking.sort()).toEqual([...lines.map((line) => line.split(' ')[0]), 'flume-ng'].sort());
  for (const line of lines) {
    const run = await runTool([...line.split(' '), 'stray']);
    expect(run, line).toMatchObject({ exitCode: 2, stderr: expect.stringMatching(/unexpected argument|too many/) });
  }
});

it('names only existing options in the rules for arguments', () => {
  for (const { name, word, options } of ALL_TABLES) {
    const named = [word?.option ?? [], word?.notWith ?? []].flat().map((option) => `--${option}`);
    expect(
      options.map(({ names }) => names[0]),
      name,
    ).toEqual(expect.arrayContaining(named));
  }
});

it.each([
  ['get-offsets a --topic b', '--topic'],
  ['consumer-groups --describe a --group b', '--group'],
  ['ready a:1 -b b:1', 'with -b'],
  ['topics --create a --if-not-exists true', 'takes no value'],
  ['topics --create a --config cleanup.policy=compact, delete', 'spaces after commas'],
  ['balance a --cancel', '--cancel'],
  ['configs a --alter --add-config x=1, y=2', 'spaces after commas'],
  ['console-consumer a --from-beginning false', '--from-beginning takes no value'],
])('explains why %s is rejected', async (line, hint) => {
  await expect(parse(line)).rejects.toMatchObject({ exitCode: 2, hint: expect.stringContaining(hint) });
});

it('passes an argument as the option that it stands for', async () => {
  expect([await parse('replicas a'), await parse('replicas a --topic a')]).toEqual(['a', 'a']);
});

it("ignores arguments in strict mode, as Kafka's tools do", async () => {
  expect(await parse('get-offsets a b --topic c', 'strict')).toBe('c');
});
