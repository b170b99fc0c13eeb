/** A plaintext client recognises listeners that behave like Apache Kafka's TLS and SASL listeners, and a web server. */
import { once } from 'node:events';
import { type AddressInfo, createServer, type Server, type Socket } from 'node:net';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { api } from '../../../src/network/api.ts';
import { PLAINTEXT } from '../../../src/network/client/channel-security.ts';
import { LinkError } from '../../../src/network/client/link.ts';
import { NetworkClient } from '../../../src/network/client/network-client.ts';
import { decodeRequestHeader, encodeResponseFrame } from '../../../src/protocol/frames.ts';
import { apiVersionsResponse } from '../../../src/protocol/messages/api-versions.ts';
import { metadataRequest, metadataResponse } from '../../../src/protocol/messages/metadata.ts';
import { saslHandshakeResponse } from '../../../src/protocol/messages/sasl-handshake.ts';
import { nodeRuntime } from '../../../src/runtime/node/node-runtime.ts';

const METADATA = api(metadataRequest, metadataResponse);
const API_VERSIONS = 18;
const SASL_HANDSHAKE = 17;
/** The fatal internal_error alert that Java sends for input that is not TLS. */
const ALERT = Buffer.from([0x15, 3, 3, 0, 2, 2, 80]);
const APIS = [
  { apiKey: 3, minVersion: 0, maxVersion: 12 },
  { apiKey: SASL_HANDSHAKE, minVersion: 0, maxVersion: 1 },
  { apiKey: API_VERSIONS, minVersion: 0, maxVersion: 3 },
];

let server: Server;
/** Returning undefined closes the connection without a response. */
let answer: (apiKey: number, version: number, correlationId: number) => Buffer | undefined;

const versions = (version: number, correlationId: number) =>
  encodeResponseFrame(apiVersionsResponse, version, correlationId, { errorCode: 0, apiKeys: APIS });

function serve(socket: Socket): void {
  socket.on('error', () => socket.destroy());
  socket.on('data', (bytes) => {
    const header = decodeRequestHeader(Buffer.from(bytes as Uint8Array).subarray(4));
    const frame = answer(header.apiKey, header.apiVersion, header.correlationId);
    if (frame === undefined) socket.end();
    else socket.write(frame);
  });
}

beforeEach(async () => {
  server = createServer(serve).listen(0, '127.0.0.1');
  await once(server, 'listening');
});

afterEach(() => {
  server.close();
});

const open = () => {
  const { port } = server.address() as AddressInfo;
  const times = { connectTimeoutMs: 5_000, requestTimeoutMs: 5_000 };
  const client = new NetworkClient({ runtime: nodeRuntime, security: PLAINTEXT, clientId: 't', ...times });
  return () => client.connect({ host: '127.0.0.1', port });
};

describe('a listener that is not plaintext', () => {
  it('is recognised by its TLS alert', async () => {
    answer = () => ALERT;
    await expect(open()()).rejects.toMatchObject({ reason: 'it speaks TLS', speaks: 'TLS' });
  });

  it('is recognised as a web server', async () => {
    answer = () => Buffer.from('HTTP/1.1 400 Bad Request\r\n\r\n');
    await expect(open()()).rejects.toMatchObject({ reason: 'it speaks HTTP' });
  });

  it('is asked for its mechanisms after it closed the connection at the first request', async () => {
    answer = (apiKey, version, correlationId) => {
      if (apiKey === API_VERSIONS) return versions(version, correlationId);
      if (apiKey !== SASL_HANDSHAKE) return undefined;
      const mechanisms = ['PLAIN', 'SCRAM-SHA-512'];
      return encodeResponseFrame(saslHandshakeResponse, version, correlationId, { errorCode: 0, mechanisms });
    };
    const again = open();
    const link = await again();
    await expect(link.send(METADATA, 9, { topics: [] }, 5_000)).rejects.toBeInstanceOf(LinkError);
    for (let attempt = 0; attempt < 2; attempt++) {
      await expect(again()).rejects.toMatchObject({
        reason: 'it requires SASL (PLAIN, SCRAM-SHA-512)',
        speaks: 'SASL',
      });
    }
  });

  it('is not mistaken for SASL after a broker restart', async () => {
    answer = (apiKey, version, correlationId) => {
      if (apiKey === API_VERSIONS) return versions(version, correlationId);
      if (apiKey !== SASL_HANDSHAKE) return undefined;
      return encodeResponseFrame(saslHandshakeResponse, version, correlationId, { errorCode: 34, mechanisms: [] });
    };
    const again = open();
    const link = await again();
    await expect(link.send(METADATA, 9, { topics: [] }, 5_000)).rejects.toBeInstanceOf(LinkError);
    expect((await again()).isOpen).toBe(true);
  });
});
