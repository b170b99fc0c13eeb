/**
 * Opens connections that authenticate like Kafka's clients: ApiVersions, SaslHandshake and two SCRAM steps. The
 * password is salted only once, so that the client's main cost does not hide the broker's.
 */
import { randomBytes } from 'node:crypto';
import { apiVersionsRequest, apiVersionsResponse } from '../../src/protocol/messages/api-versions.ts';
import { saslAuthenticateRequest, saslAuthenticateResponse } from '../../src/protocol/messages/sasl-authenticate.ts';
import { saslHandshakeRequest, saslHandshakeResponse } from '../../src/protocol/messages/sasl-handshake.ts';
import { clientProof, type ScramMechanism, saltPassword, scramMechanism } from '../../src/security/sasl/scram.ts';
import {
  authMessage,
  clientFinal,
  clientFinalWithoutProof,
  clientFirst,
  readServerFirst,
  type ServerFirst,
} from '../../src/security/sasl/scram-messages.ts';
import type { Broker } from './broker.ts';
import { USER } from './security-setup.ts';
import { WireConnection } from './wire.ts';

const VERSIONS = { request: apiVersionsRequest, response: apiVersionsResponse, version: 3 };
const HANDSHAKE = { request: saslHandshakeRequest, response: saslHandshakeResponse, version: 1 };
const AUTHENTICATE = { request: saslAuthenticateRequest, response: saslAuthenticateResponse, version: 2 };
const MECHANISM = scramMechanism('SCRAM-SHA-256') as ScramMechanism;

const salted = new Map<string, Promise<Buffer>>();

function saltedPassword({ salt, iterations }: ServerFirst): Promise<Buffer> {
  const key = salt.toString('hex');
  let bytes = salted.get(key);
  if (bytes === undefined) {
    bytes = saltPassword(MECHANISM, USER.password, { salt, iterations });
    salted.set(key, bytes);
  }
  return bytes;
}

async function authenticate(connection: WireConnection, message: string): Promise<string> {
  const response = await connection.call(AUTHENTICATE, { authBytes: Buffer.from(message) });
  if (response.errorCode !== 0) throw new Error(`authentication failed: ${response.errorMessage}`);
  return Buffer.from(response.authBytes).toString();
}

async function logIn(connection: WireConnection): Promise<void> {
  const versions = await connection.call(VERSIONS, { clientSoftwareName: 'bench', clientSoftwareVersion: '1' });
  const handshake = await connection.call(HANDSHAKE, { mechanism: MECHANISM.name });
  if (versions.errorCode !== 0 || handshake.errorCode !== 0) throw new Error('the broker knows no SCRAM-SHA-256');
  const { message, bare } = clientFirst({ username: USER.name, nonce: randomBytes(16).toString('hex') });
  const response = await authenticate(connection, message);
  const server = readServerFirst(response);
  if (server === undefined) throw new Error(`invalid SCRAM message: ${response}`);
  const withoutProof = clientFinalWithoutProof(server.nonce);
  const signed = authMessage(bare, response, withoutProof);
  await authenticate(
    connection,
    clientFinal(withoutProof, clientProof(MECHANISM, await saltedPassword(server), signed)),
  );
}

/** Returns an authenticated connection. */
export async function connectAsUser(broker: Broker, listener: 'SASL_SSL' | 'SASL_PLAINTEXT'): Promise<WireConnection> {
  const port = broker.portOf(listener);
  const connection = await (listener === 'SASL_SSL' ? WireConnection.connectTls(port) : WireConnection.connect(port));
  try {
    await logIn(connection);
  } catch (error) {
    connection.close();
    throw error;
  }
  return connection;
}
