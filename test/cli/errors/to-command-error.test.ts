import { expect, it } from 'vitest';
import { EXIT } from '../../../src/base/kts-error.ts';
import { toCommandError } from '../../../src/cli/errors/to-command-error.ts';
import type { ToolTable } from '../../../src/cli/options/table.ts';
import { UnreachableError } from '../../../src/client/unreachable-error.ts';
import { tableOf } from '../../../src/commands/all-options.ts';
import { ErrorCode } from '../../../src/protocol/error-codes.ts';
import { KafkaError } from '../../../src/protocol/kafka-error.ts';

const cause = new UnreachableError('broker 2 does not respond', 'is it running?', 'listOffsets', undefined);

it.each([
  ['refused', undefined, { exitCode: EXIT.refused, hint: undefined }],
  ['the silence of a broker', cause, { exitCode: EXIT.unreachable, hint: 'is it running?' }],
])('a request that timed out is %s', (_, behind, expected) => {
  const error = new KafkaError(ErrorCode.REQUEST_TIMED_OUT, 'no offset of a-1', { cause: behind });
  expect(toCommandError(error, tableOf('tail') as ToolTable)).toMatchObject({
    message: 'no offset of a-1',
    ...expected,
  });
});
