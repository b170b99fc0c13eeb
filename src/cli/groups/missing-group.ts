/** Converts a failure to describe a share group or a streams group to a command error. */

import { ErrorCode, isCoordinatorGone } from '../../protocol/error-codes.ts';
import { KafkaError } from '../../protocol/kafka-error.ts';
import { CommandError } from '../command-error.ts';
import { aclHint } from '../errors/acl-hint.ts';
import { exitCodeOf } from '../errors/exit-code.ts';
import { javaText } from '../errors/java-exceptions.ts';
import { noCoordinator } from './group-error.ts';

/** `kind` is `share` or `streams`. Other errors are returned unchanged. */
export function missingGroup(kind: string, group: string, error: unknown): unknown {
  if (!(error instanceof KafkaError) || error.code === ErrorCode.UNSUPPORTED_VERSION) return error;
  if (isCoordinatorGone(error.code)) return noCoordinator(group, error);
  const isMissing = error.code === ErrorCode.GROUP_ID_NOT_FOUND;
  return new CommandError(isMissing ? `there is no ${kind} group '${group}'` : error.message, {
    stage: 'run',
    exitCode: exitCodeOf(error),
    strictText: javaText(error),
    hint: aclHint(error) ?? `kts ${kind}-groups --list shows the groups`,
    cause: error,
  });
}
