/** Authorization errors and missing broker features come with a hint. */
import { expect, it } from 'vitest';
import { CommandError } from '../../../src/cli/command-error.ts';
import { aclHint } from '../../../src/cli/errors/acl-hint.ts';
import { missingFeature } from '../../../src/cli/errors/missing-feature.ts';
import { partialFailure } from '../../../src/cli/errors/partial-failure.ts';
import { parseJoptsimple } from '../../../src/cli/parser/joptsimple.ts';
import { tableOf } from '../../../src/commands/all-options.ts';
import { ErrorCode } from '../../../src/protocol/error-codes.ts';
import { KafkaError } from '../../../src/protocol/kafka-error.ts';
import { commandContext } from '../../support/run-tool.ts';

it.each([
  ['TOPIC_AUTHORIZATION_FAILED', 'topic'],
  ['GROUP_AUTHORIZATION_FAILED', 'group'],
  ['CLUSTER_AUTHORIZATION_FAILED', 'cluster'],
  ['TRANSACTIONAL_ID_AUTHORIZATION_FAILED', 'transactional-id'],
] as const)('%s suggests an existing kts command', (name, option) => {
  const [, words = ''] = aclHint(new KafkaError(ErrorCode[name], ''))?.split('kts acls ') ?? [];
  expect(parseJoptsimple(tableOf('acls')?.options ?? [], words.split(' ')).has(option)).toBe(true);
});

it('gives no hint for other errors', () => {
  expect(aclHint(new KafkaError(ErrorCode.INVALID_TOPIC_EXCEPTION, ''))).toBeUndefined();
});

it('is added even if the command has its own message for the error', () => {
  const cause = new KafkaError(ErrorCode.GROUP_AUTHORIZATION_FAILED, '');
  expect(new CommandError('no offsets', { stage: 'run', cause }).hint).toContain('kts acls --add');
  expect(new CommandError('no offsets', { stage: 'run', cause, hint: 'see the log' }).hint).toBe('see the log');
});

it('takes precedence over the general hint of a partial failure', () => {
  const context = commandContext();
  const hintFor = (code: number) =>
    partialFailure(context, ['g was not deleted'], { of: 1, hint: 'see the group', causes: [new KafkaError(code, '')] })
      ?.hint;
  expect(hintFor(ErrorCode.GROUP_AUTHORIZATION_FAILED)).toContain('kts acls --add');
  expect(hintFor(ErrorCode.NON_EMPTY_GROUP)).toBe('see the group');
});

it('explains that a missing feature may be disabled', () => {
  expect(missingFeature('share groups', new KafkaError(ErrorCode.UNSUPPORTED_VERSION, 'not here'))).toMatchObject({
    message: 'these brokers do not support share groups',
    hint: expect.stringContaining('kts features upgrade'),
  });
});
