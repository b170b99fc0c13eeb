/**
 * Third-party client libraries over TLS and SASL, with valid and each kind of invalid credentials. They report the same
 * errors as with Apache Kafka (KTS_TEST_TARGET=kafka). The programs are in `clients/`.
 */
import process from 'node:process';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import type { ForeignClient } from '../../../scripts/foreign-clients.ts';
import { certificatePath } from '../../support/certificates/certificates.ts';
import {
  type MECHANISMS,
  PASSWORD,
  type SecuredListener,
  type SecuredNode,
  startSecuredNode,
  TOPIC,
} from './support/secured-node.ts';
import { finish } from './support/tools.ts';

const TIMEOUT_MS = 110_000;

/** The newest version of each library, which comes first in the list. */
const CLIENTS = (JSON.parse(process.env['KTS_TEST_CLIENTS'] ?? '[]') as readonly ForeignClient[]).filter(
  ({ name, login }, i, all) => {
    const library = `${name.split(' ')[0]} `;
    return login !== undefined && all.findIndex((other) => other.name.startsWith(library)) === i;
  },
);

/** The connection settings that the programs in `clients/` read. */
interface Login {
  readonly listener: SecuredListener;
  /** The names of the test certificates to trust and to present. */
  readonly trusts?: string;
  readonly shows?: string;
  readonly mechanism?: (typeof MECHANISMS)[number];
  readonly user?: string;
  readonly password?: string;
  readonly token?: string;
  readonly does?: readonly ('write' | 'read')[];
}

const DAY_S = 86_400;

function tokenUntil(seconds: number): string {
  const parts = [{ alg: 'none' }, { sub: 'alice', iat: seconds - 2 * DAY_S, exp: seconds }];
  return `${parts.map((part) => Buffer.from(JSON.stringify(part)).toString('base64url')).join('.')}.`;
}

const NOW_S = Math.floor(Date.now() / 1000);
const withPassword = (mechanism: Login['mechanism'], user: string, password: string): Login => {
  return { listener: 'USERS', mechanism, user, password } as Login;
};
const withToken = (token: string): Login => ({ listener: 'USERS', mechanism: 'OAUTHBEARER', token });

const VALID: Readonly<Record<string, Login>> = {
  TLS: { listener: 'TLS' },
  'mutual TLS': { listener: 'MUTUAL', shows: 'client' },
  PLAIN: withPassword('PLAIN', 'alice', PASSWORD),
  'SCRAM-SHA-256': withPassword('SCRAM-SHA-256', 'alice', PASSWORD),
  'SCRAM-SHA-512': withPassword('SCRAM-SHA-512', 'alice', PASSWORD),
  OAUTHBEARER: withToken(tokenUntil(NOW_S + DAY_S)),
};

/** Invalid settings with the expected errors. kafka-python sees a failed authentication only as a closed connection. */
const INVALID: readonly (readonly [name: string, Login, RegExp])[] = [
  ['wrong password', withPassword('PLAIN', 'alice', 'secret'), /Invalid username or password|socket disconnected/],
  [
    'wrong password of SCRAM',
    withPassword('SCRAM-SHA-512', 'alice', 'secret'),
    /invalid credentials with SASL mechanism SCRAM-SHA-512|socket disconnected/,
  ],
  [
    'token of yesterday',
    withToken(tokenUntil(NOW_S - DAY_S)),
    /invalid_token|not valid given the current SASL state|socket disconnected/,
  ],
  [
    'unknown authority',
    { listener: 'TLS', trusts: 'stranger' },
    /certificate verify failed|unable to verify the first certificate|signed by unknown authority/,
  ],
  [
    'wrong host name',
    { listener: 'ELSEWHERE' },
    /certificate verify failed|does not match certificate's altnames|cannot validate certificate for 127.0.0.1/,
  ],
  // Kafka's alert is "bad certificate".
  ['no certificate', { listener: 'MUTUAL' }, /certificate required|bad certificate/],
  // Some libraries present no certificate if the broker does not list its CA. The others get an alert from kts or Kafka.
  [
    'certificate of a stranger',
    { listener: 'MUTUAL', shows: 'untrusted' },
    /certificate required|bad certificate|certificate unknown|unknown ca|unknown certificate authority/,
  ],
  ['no right to write', withPassword('PLAIN', 'bob', 'b'), /(?:Topic|Cluster) ?authorization ?failed/i],
  [
    'no right to the group',
    { ...withPassword('PLAIN', 'bob', 'b'), does: ['read'] },
    /group_?authorization_?failed|GroupCoordinatorNotFound/i,
  ],
];

describe.skipIf(CLIENTS.length === 0)('the errors reported by', () => {
  let node: SecuredNode;

  beforeAll(async () => {
    node = await startSecuredNode();
  });

  afterAll(() => node?.stop());

  function asArgument(library: string, name: string, { listener, trusts = 'authority', shows, ...login }: Login) {
    const own = { certificate: certificatePath(`${shows}.pem`), key: certificatePath(`${shows}.key`) };
    return {
      name,
      // Use a separate group each time, because members of exited programs linger.
      group: `${library} ${name}`,
      topic: TOPIC,
      does: ['write', 'read'],
      bootstrap: node.addressOf(listener),
      authority: certificatePath(`${trusts}.pem`),
      ...(shows === undefined ? {} : own),
      ...login,
    };
  }

  it.each(CLIENTS.map((client) => [client.name, client.login as NonNullable<ForeignClient['login']>] as const))(
    '%s',
    async (library, { command, args, env }) => {
      const logins = [...Object.entries(VALID), ...INVALID].map(([name, login]) => asArgument(library, name, login));
      const { stdout, stderr } = await finish(command, [...args, JSON.stringify(logins)], '', env);
      const outcomes = stdout
        .trim()
        .split('\n')
        .map((line) => JSON.parse(line) as { name: string; outcome: string });
      const expected: Record<string, unknown> = {};
      for (const name of Object.keys(VALID)) expected[name] = 'read its own record';
      for (const [name, , words] of INVALID) expected[name] = expect.stringMatching(words);
      expect(Object.fromEntries(outcomes.map(({ name, outcome }) => [name, outcome])), stderr.slice(-2000)).toEqual(
        expected,
      );
    },
    TIMEOUT_MS,
  );
});
