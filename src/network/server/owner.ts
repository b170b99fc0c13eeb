/** Identifies the owner of a client's state and connections. Unlike an application, an owner never depends on the similarity of names. */
import { excerpt } from '../../base/excerpt.ts';
import { ANONYMOUS, type Principal, principalText } from '../../security/principal.ts';

/** The client ids that libraries and tools use unless one is configured. Unrelated programs have them in common. */
const DEFAULT_CLIENT_ID =
  /^(?:|rdkafka|[Ss]arama|kgo|kafkajs|kts|ruby-kafka|waterdrop|karafka|console-(?:producer|consumer)|(?:producer|consumer|adminclient)-\d+|(?:kafka-python|aiokafka)-.*)$/;
const MAX_NAME_LENGTH = 255;

/** Names the user and the exact client id, as far as they identify anybody. Returns null if neither does. */
export function ownerOf(principal: Principal, clientId: string | null): string | null {
  const user = excerpt(principalText(principal), MAX_NAME_LENGTH);
  const isAnonymous = user === principalText(ANONYMOUS);
  if (clientId === null || DEFAULT_CLIENT_ID.test(clientId)) return isAnonymous ? null : user;
  const client = `client id ${JSON.stringify(excerpt(clientId, MAX_NAME_LENGTH))}`;
  return isAnonymous ? client : `${user} with ${client}`;
}
