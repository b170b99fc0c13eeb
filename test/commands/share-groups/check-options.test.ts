/** What `share-groups` refuses before it asks a broker for anything. */
import { expect, it } from 'vitest';
import { checkShareGroupsOptions } from '../../../src/commands/share-groups/check-options.ts';
import { shareGroupsTable } from '../../../src/commands/share-groups/options.ts';
import { parseJoptsimple } from '../../../src/console/parser/joptsimple.ts';
import { commandContext } from '../../support/run-tool.ts';

const check = (line: string) =>
  checkShareGroupsOptions(commandContext(), parseJoptsimple(shareGroupsTable.options, line.split(' ')));

it('is a rehearsal of what cannot be rehearsed, since groups would be gone after it', () => {
  expect(() => check('--delete jobs --dry-run')).toThrow('--dry-run does not go with --delete');
  expect(() => check('--delete-offsets jobs --topic orders --dry-run')).toThrow('--dry-run does not go with');
  expect(check('--delete jobs')).toBe('delete');
  expect(check('--reset-offsets jobs --topic orders --to-earliest --dry-run')).toBe('reset-offsets');
});
