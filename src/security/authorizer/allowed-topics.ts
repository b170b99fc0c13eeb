/** The check that most handlers start with: on which of a request's topics the client may perform an operation. */
import { Operation, ResourceType } from './acl.ts';
import type { ActionOptions, AuthorizableContext, Authorization, AuthorizedNames } from './authorization.ts';

interface NamedTopic {
  readonly name: string;
}

const nameOf = ({ name }: NamedTopic): string => name;

export function allowedTopics(
  authorization: Authorization,
  context: AuthorizableContext,
  operation: keyof typeof Operation,
  topics: Iterable<NamedTopic>,
  options?: ActionOptions,
): AuthorizedNames {
  return authorization.filterByAuthorized(context, Operation[operation], ResourceType.TOPIC, topics, nameOf, options);
}
