/** The option validation of `consumer-groups`. */
import { expect, it } from 'vitest';
import { checkGroupsOptions } from '../../../src/cli/groups/check-options.ts';
import { parseJoptsimple } from '../../../src/cli/parser/joptsimple.ts';
import { resolvePositionals } from '../../../src/cli/parser/positionals.ts';
import { consumerGroupsTable } from '../../../src/commands/consumer-groups/options.ts';
import { commandContext, runTool } from '../../support/run-tool.ts';

function check(line: string, mode: 'default' | 'strict' = 'default') {
  const parsed = parseJoptsimple(consumerGroupsTable.options, line.split(' '));
  return checkGroupsOptions(
    commandContext({ mode }),
    mode === 'strict' ? parsed : resolvePositionals(consumerGroupsTable, parsed, []),
  );
}

it.each([
  ['--delete --group a b', 'b'],
  ['--describe --group a b', 'b'],
  ['--delete --all-groups a', 'a'],
  ['--delete-offsets --group a --group b --topic t', 'b'],
  ['--delete-offsets --group a --topic t u', 'u'],
  ['--reset-offsets --group a --topic t u --to-latest --execute', 'u'],
])('rejects %s, which would ignore %s', (line, word) => {
  expect(() => check(line)).toThrow(`unexpected argument '${word}'`);
  expect(check(line, 'strict')).toBe(line.slice(2, line.indexOf(' ')));
});

it.each(['--delete a b', '--delete --group a --group b', '--delete-offsets a --topic t'])('accepts %s', (line) => {
  expect(check(line)).toBe(line.slice(2, line.indexOf(' ')));
});

it.each([
  ['(?i)orders\\-.*', 'valid'],
  ['\\pN+', 'valid'],
  ['g[', 'invalid: missing closing ]'],
  ['a(?=b)', 'invalid: invalid or unsupported Perl syntax'],
  ['a{1001}', 'invalid: invalid repeat count'],
])('--validate-regex judges %s as a broker would', async (pattern, said) => {
  const run = await runTool(['consumer-groups', '--validate-regex', pattern]);
  expect(run).toMatchObject({ exitCode: 0, stdout: `The regular expression \`${pattern}\` is ${said}.\n` });
});
