/**
 * TLS as Apache's and Confluent's images configure it: `KAFKA_SSL_*_FILENAME` names a store in /etc/kafka/secrets, and
 * `KAFKA_SSL_*_CREDENTIALS` names a file there that holds a password.
 */
import { join } from 'node:path';
import type { Files } from '../../runtime/runtime.ts';
import { ConfigError } from '../config-error.ts';
import { type Environment, listenerProtocols } from './environment.ts';

export type SecretFiles = Pick<Files, 'readFileSync' | 'statSync'>;

const DIRECTORY = '/etc/kafka/secrets';

/** Each variable and the key that it sets. */
export const SECRET_FILE_VARIABLES: ReadonlyMap<string, string> = new Map([
  ['KAFKA_SSL_KEYSTORE_FILENAME', 'ssl.keystore.location'],
  ['KAFKA_SSL_KEYSTORE_CREDENTIALS', 'ssl.keystore.password'],
  ['KAFKA_SSL_KEY_CREDENTIALS', 'ssl.key.password'],
  ['KAFKA_SSL_TRUSTSTORE_FILENAME', 'ssl.truststore.location'],
  ['KAFKA_SSL_TRUSTSTORE_CREDENTIALS', 'ssl.truststore.password'],
]);

/** Reads a file like the shell's `$(cat FILE)`, which drops trailing newlines. */
export function readSecretFile(files: SecretFiles, path: string, variable: string): string {
  try {
    return files
      .readFileSync(path)
      .toString('utf8')
      .replace(/[\r\n]+$/, '');
  } catch (error) {
    // The path is omitted: a common mistake is to put the password itself into the variable.
    const { code = 'error' } = error as NodeJS.ErrnoException;
    throw new ConfigError(`cannot read the file that ${variable} names (${code})`, {
      hint: `mount the file${path.startsWith(DIRECTORY) ? ` in ${DIRECTORY}` : ''}, and make it readable for the node's user`,
    });
  }
}

/** Sets the keys that the variables stand for, and returns a note if the node does not use them. */
export function applySecretFiles(properties: Map<string, string>, env: Environment, files: SecretFiles): string[] {
  const given = [...SECRET_FILE_VARIABLES].filter(([variable]) => env[variable]);
  if (given.length === 0) return [];
  if (![...listenerProtocols(properties).values()].some((protocol) => protocol.endsWith('SSL'))) {
    return [`ignoring ${given.map(([variable]) => variable).join(', ')}: no listener uses TLS`];
  }
  const notes: string[] = [];
  for (const [variable, key] of given) {
    const path = join(DIRECTORY, env[variable] as string);
    // The images read these variables only for some listener names, so a file may set the key as well and omit the file.
    if (properties.has(key) && files.statSync(path) === null) {
      notes.push(`ignoring ${variable}: its file is not in ${DIRECTORY}, so ${key} is used`);
    } else {
      properties.set(key, key.endsWith('.location') ? path : readSecretFile(files, path, variable));
    }
  }
  return notes;
}
