/**
 * The server side of PLAIN (RFC 4616). Users are listed in the listener's JAAS configuration as `user_NAME="password"`.
 */
import { cryptoModule } from '../../runtime/modules/builtin-modules.ts';
import type { JaasModule } from './jaas.ts';
import { accepted, OTHER_IDENTITY, rejected, type SaslServer, type SaslStep } from './sasl-server.ts';

const USER_PREFIX = 'user_';

/** Returns a module's passwords by user name. */
export function plainUsers({ options }: JaasModule): ReadonlyMap<string, string> {
  return new Map(
    [...options]
      .filter(([name]) => name.startsWith(USER_PREFIX))
      .map(([name, password]) => [name.slice(USER_PREFIX.length), password]),
  );
}

/** Takes the same time for a wrong password of any length and for an unknown user. */
function isPasswordOf(expected: string | undefined, password: string): boolean {
  const { createHash, timingSafeEqual } = cryptoModule();
  const digest = (text: string): Buffer => createHash('sha256').update(text).digest();
  const isEqual = timingSafeEqual(digest(expected ?? ''), digest(password));
  return isEqual && expected !== undefined;
}

export class PlainServer implements SaslServer {
  readonly #users: ReadonlyMap<string, string>;

  constructor(users: ReadonlyMap<string, string>) {
    this.#users = users;
  }

  evaluate(message: Buffer): SaslStep {
    const tokens = message.toString('utf8').split('\0', 4);
    if (tokens.length !== 3) {
      return rejected(`Invalid SASL/PLAIN response: expected 3 tokens, got ${tokens.length}`);
    }
    const [authorizationId, username, password] = tokens as [string, string, string];
    if (username === '') return rejected('Authentication failed: username not specified');
    if (password === '') return rejected('Authentication failed: password not specified');
    if (!isPasswordOf(this.#users.get(username), password)) {
      return rejected('Authentication failed: Invalid username or password');
    }
    if (authorizationId !== '' && authorizationId !== username) return rejected(OTHER_IDENTITY);
    return accepted({ principal: { type: 'User', name: username } });
  }
}
