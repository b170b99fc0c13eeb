/** Converts broker errors about a consumer group to command errors. */

import { BRIEF_WAITS } from '../../admin/completeness/offset-lookup.ts';
import {
  type DeletedGroups,
  deleteConsumerGroups,
  type GroupsClient,
  listConsumerGroups,
} from '../../admin/groups/groups.ts';
import { EXIT } from '../../base/kts-error.ts';
import { mapTogether } from '../../base/map-concurrently.ts';
import { nearestWord } from '../../base/nearest.ts';
import { type GroupDescription, isOfConsumers } from '../../client/admin/groups.ts';
import { ErrorCode, isCoordinatorGone } from '../../protocol/error-codes.ts';
import { KafkaError } from '../../protocol/kafka-error.ts';
import { CommandError } from '../command-error.ts';
import { exitCodeOf, NO_COORDINATOR_HINT, remedyOf } from '../errors/exit-code.ts';
import { javaText } from '../errors/java-exceptions.ts';

export function noCoordinator(group: string, error: KafkaError): CommandError {
  const remedy = remedyOf(error);
  return new CommandError(remedy ? error.message : `the coordinator of group '${group}' is not available`, {
    stage: 'run',
    exitCode: EXIT.unreachable,
    strictText: javaText(error),
    cause: error,
    hint: remedy ?? NO_COORDINATOR_HINT,
  });
}

/** Returns the consumer group whose name is most similar to that of a missing group. */
export async function similarGroup(client: GroupsClient, group: string): Promise<string | undefined> {
  const { found } = await listConsumerGroups(client, {}, { waits: BRIEF_WAITS });
  return nearestWord(
    group,
    found.map(({ id }) => id).filter((id) => id !== group),
  );
}

/** Suggests the most similar name when the group does not exist. Other errors are returned unchanged. */
export async function groupError(client: GroupsClient, group: string, error: unknown): Promise<unknown> {
  if (!(error instanceof KafkaError)) return error;
  const missing = error.code === ErrorCode.GROUP_ID_NOT_FOUND;
  let hint = 'kts consumer-groups --list shows the groups';
  if (missing) {
    const near = await similarGroup(client, group);
    if (near !== undefined) hint = `did you mean ${near}?`;
  }
  if (isCoordinatorGone(error.code)) return noCoordinator(group, error);
  return new CommandError(missing ? `there is no group '${group}'` : error.message, {
    stage: 'run',
    exitCode: exitCodeOf(error),
    strictText: javaText(error),
    cause: error,
    ...(missing ? { hint } : {}),
  });
}

/** For changes that would not reach the coordinator, and so would not notice a missing or denied group. */
export async function requireGroup(client: GroupsClient, group: string): Promise<void> {
  const { failed } = await deleteConsumerGroups(client, [group], { validateOnly: true });
  const error = failed[0]?.error;
  if (error !== undefined && error.code !== ErrorCode.NON_EMPTY_GROUP) throw await groupError(client, group, error);
}

/** A listing omits the groups that the user may not describe. Reports those as denied instead of missing. */
export function withDenials(client: GroupsClient, failed: DeletedGroups['failed']): Promise<DeletedGroups['failed']> {
  return mapTogether(failed, async (failure) => {
    if (failure.error.code !== ErrorCode.GROUP_ID_NOT_FOUND) return failure;
    const [predicted] = (await deleteConsumerGroups(client, [failure.group], { validateOnly: true })).failed;
    return predicted?.error.code === ErrorCode.GROUP_AUTHORIZATION_FAILED ? predicted : failure;
  });
}

/** Returns the command that explains a failed change. `kind` is the group type, such as `consumer`. */
export function failureHint(kind: string, [cause]: readonly unknown[]): string {
  const code = cause instanceof KafkaError ? cause.code : undefined;
  if (code === ErrorCode.GROUP_ID_NOT_FOUND) return `kts ${kind}-groups --list shows the groups`;
  if (code === ErrorCode.UNKNOWN_TOPIC_OR_PARTITION) return 'kts topics --describe shows the topics and partitions';
  return `kts ${kind}-groups --describe shows the group`;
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
