/** Decides which connections belong to one application, for everything that a node shares fairly between applications. */
import { type Principal, principalText } from '../../security/principal.ts';

/** Libraries number their instances, as in `producer-17`, or add a random id. */
const UUID = /[\da-f]{8}(?:-[\da-f]{4}){3}-[\da-f]{12}/gi;
/** Six or more letters and digits, in which a letter follows a digit. */
const RANDOM_WORD = /(?<![a-z\d])(?=[a-z]*\d+[a-z])[a-z\d]{6,}/gi;
const MAX_CLIENT_ID_LENGTH = 255;

/** Returns a client id with `*` in place of each part that distinguishes the instances of an application. */
export function clientIdPattern(clientId: string | null): string {
  return (clientId ?? '')
    .slice(0, MAX_CLIENT_ID_LENGTH)
    .replace(UUID, '*')
    .replace(RANDOM_WORD, '*')
    .replace(/\d+/g, '*');
}

/** Returns a text that is the same for the connections of one user, from one address, with similar client ids. */
export function applicationKey(principal: Principal, address: string, clientId: string | null): string {
  return `${principalText(principal)} at ${address} with client id ${JSON.stringify(clientIdPattern(clientId))}`;
}
