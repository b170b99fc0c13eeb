/** The option validation of `share-groups`. */
import { expect, it } from 'vitest';
import { checkShareGroupsOptions } from '../../../src/commands/share-groups/check-options.ts';
import { shareGroupsTable } from '../../../src/commands/share-groups/options.ts';
import { parseJoptsimple } from '../../../src/console/parser/joptsimple.ts';
import { commandContext } from '../../support/run-tool.ts';

const check = (line: string) =>
  checkShareGroupsOptions(commandContext(), parseJoptsimple(shareGroupsTable.options, line.split(' ')));

it('rejects --dry-run for deletions, which would otherwise be carried out', () => {
  expect(() => check('--delete jobs --dry-run')).toThrow('--dry-run cannot be combined with --delete');
  expect(() => check('--delete-offsets jobs --topic orders --dry-run')).toThrow('--dry-run cannot be combined with');
  expect(check('--delete jobs')).toBe('delete');
  expect(check('--reset-offsets jobs --topic orders --to-earliest --dry-run')).toBe('reset-offsets');
});
