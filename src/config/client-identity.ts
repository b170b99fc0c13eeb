/** Names an application, and the quota that applies to it, in the same way for a broker's log and for the diagnosis. */
import type { ClientIdentity } from './status-keys.ts';

export const ANONYMOUS_USER: string = 'User:ANONYMOUS';

/** For example, `'shop-*' (User:alice at 10.0.0.7)`. */
export function identityText({ clientId, user, address }: ClientIdentity): string {
  return `'${clientId}' (${user === ANONYMOUS_USER ? '' : `${user} at `}${address})`;
}

/** A quota matches a whole client id, so it covers the instances of an application only through their user. */
export function quotaScope({ user, clientId, latestClientId }: ClientIdentity): 'client' | 'user' | 'instance' {
  if (latestClientId === undefined && clientId !== '') return 'client';
  return user === ANONYMOUS_USER ? 'instance' : 'user';
}

/** Returns the arguments of the kts command that limits an application's writes on each broker. */
export function quotaArguments(client: ClientIdentity, bytesPerSecond: number): string[] {
  const isUser = quotaScope(client) === 'user';
  const name = isUser ? client.user.replace(/^[^:]*:/, '') : (client.latestClientId ?? client.clientId);
  const entity = ['--entity-type', isUser ? 'users' : 'clients', `--entity-name=${name}`];
  return ['configs', '--alter', ...entity, '--add-config', `producer_byte_rate=${bytesPerSecond}`];
}
