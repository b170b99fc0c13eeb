/** SCRAM credentials as a cluster stores them, and a fake environment for token validation. */

import { pbkdf2Sync } from 'node:crypto';
import type { ClientTls } from '../../../src/runtime/runtime.ts';
import type { TokenEnvironment } from '../../../src/security/oauth/token-settings.ts';
import {
  type ScramCredential,
  type ScramMechanism,
  scramKeys,
  scramMechanism,
} from '../../../src/security/sasl/scram.ts';
import type { ScramAccount, ScramAccounts } from '../../../src/security/sasl/scram-server.ts';

export const SHA_256 = scramMechanism('SCRAM-SHA-256') as ScramMechanism;

export function credential(password: string, mechanism = SHA_256, iterations = 4096): ScramCredential {
  const salt = Buffer.from(`salt of ${password}`);
  const salted = pbkdf2Sync(password, salt, iterations, mechanism.keyBytes, mechanism.hash);
  return { salt, iterations, ...scramKeys(mechanism, salted) };
}

export function accounts(users: Readonly<Record<string, ScramCredential>>, token?: ScramAccount): ScramAccounts {
  return {
    ofUser: (_mechanism, name) => {
      const own = users[name];
      return own === undefined ? undefined : { credential: own, principal: { type: 'User', name } };
    },
    ofToken: (_mechanism, id) => (id === 'token-id' ? token : undefined),
    usualIterations: () => 4096,
  };
}

/** A stopped clock, in-memory files, and a key provider that records its requests. */
export function tokenWorld(files: Readonly<Record<string, string>> = {}, allowed = '') {
  const world = {
    nowMs: 1_000_000,
    asked: [] as string[],
    trusted: undefined as ClientTls['ca'],
    warnings: [] as string[],
    provided: '{"keys":[]}' as string | Promise<string>,
    files: new Map(Object.entries(files)),
  };
  const clock = { nowMs: () => world.nowMs, monotonicMs: () => world.nowMs };
  const environment: TokenEnvironment = {
    clock,
    files: {
      readFileSync: (path) => Buffer.from(world.files.get(path) ?? ''),
      statSync: (path) => ({ size: world.files.get(path)?.length ?? 0, modifiedMs: 1, isDirectory: false }),
    },
    download: async (url, { tls }) => {
      world.asked.push(url);
      world.trusted = tls?.ca;
      return world.provided;
    },
    systemProperties: new Map([['org.apache.kafka.sasl.oauthbearer.allowed.urls', allowed]]),
    warn: (line) => world.warnings.push(line),
  };
  return { world, environment };
}
