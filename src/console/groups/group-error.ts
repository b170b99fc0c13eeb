/** Converts broker errors about a consumer group to command errors. */

import { BRIEF_WAITS } from '../../admin/completeness/offset-lookup.ts';
import { type GroupsClient, listConsumerGroups } from '../../admin/groups.ts';
import { EXIT } from '../../base/kts-error.ts';
import { nearestWord } from '../../base/nearest.ts';
import { type GroupDescription, isOfConsumers } from '../../client/admin/groups.ts';
import { isCoordinatorGone } from '../../client/cluster/coordinator.ts';
import { ErrorCode } from '../../protocol/error-codes.ts';
import { KafkaError } from '../../protocol/kafka-error.ts';
import { CommandError } from '../command-error.ts';
import { javaText } from '../errors/java-exceptions.ts';
import { NO_COORDINATOR_HINT } from '../errors/to-command-error.ts';

export function noCoordinator(group: string, error: KafkaError): CommandError {
  return new CommandError(`the coordinator of group '${group}' is not available`, {
    stage: 'run',
    exitCode: EXIT.unreachable,
    strictText: javaText(error),
    cause: error,
    hint: NO_COORDINATOR_HINT,
  });
}

/** Suggests the most similar name when the group does not exist. Other errors are returned unchanged. */
export async function groupError(client: GroupsClient, group: string, error: unknown): Promise<unknown> {
  if (!(error instanceof KafkaError)) return error;
  const missing = error.code === ErrorCode.GROUP_ID_NOT_FOUND;
  let hint = 'kts consumer-groups --list shows the groups';
  if (missing) {
    const names = (await listConsumerGroups(client, {}, { waits: BRIEF_WAITS })).found.map((g) => g.id);
    const near = nearestWord(group, names);
    if (near !== undefined) hint = `did you mean ${near}?`;
  }
  if (isCoordinatorGone(error.code)) return noCoordinator(group, error);
  return new CommandError(missing ? `there is no group '${group}'` : error.message, {
    stage: 'run',
    exitCode: missing ? EXIT.notFound : EXIT.refused,
    strictText: javaText(error),
    cause: error,
    ...(missing ? { hint } : {}),
  });
}

/** Rejects a group that is not a consumer group. Kafka's tool wraps the exception when it resets offsets. */
export function requireConsumerGroup(group: GroupDescription, wrapper = ''): void {
  if (isOfConsumers(group)) return;
  const { id, protocolType } = group;
  throw new CommandError(`'${id}' is not a consumer group: its protocol is ${protocolType}`, {
    stage: 'run',
    exitCode: EXIT.refused,
    strictText: `${wrapper}java.lang.IllegalArgumentException: GroupId ${id} is not a consumer group (${protocolType}).`,
    hint: 'kts groups --list shows the protocol of each group',
  });
}
