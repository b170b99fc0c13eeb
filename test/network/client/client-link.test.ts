/** The client side of a connection, with a manual clock. */
import { expect, it } from 'vitest';
import { api } from '../../../src/network/api.ts';
import { PLAINTEXT } from '../../../src/network/client/channel-security.ts';
import { ClientLink } from '../../../src/network/client/client-link.ts';
import { apiVersionsError } from '../../../src/network/server/api-versions.ts';
import { ApiKey } from '../../../src/protocol/apis.ts';
import { decodeMessage } from '../../../src/protocol/codec.ts';
import { decodeRequestHeader, encodeResponseFrame } from '../../../src/protocol/frames.ts';
import { apiVersionsRequest, apiVersionsResponse } from '../../../src/protocol/messages/api-versions.ts';
import { metadataRequest, metadataResponse } from '../../../src/protocol/messages/metadata.ts';
import { nodeFiles } from '../../../src/runtime/node/node-files.ts';
import type { Connection } from '../../../src/runtime/runtime.ts';
import { SeededRandom } from '../../storage/support.ts';
import { ManualTime } from '../../support/manual-time.ts';
import { type MemoryConnection, MemorySockets } from '../../support/memory-sockets.ts';

const METADATA = api(metadataRequest, metadataResponse);
const APIS = [{ apiKey: ApiKey.Metadata, minVersion: 0, maxVersion: 1 }];
const address = { host: 'b1', port: 9092 };

const IDENTITY = { clusterId: 'here', nodeId: 1 };

/** Opens a link to a broker that responds only to ApiVersions, and returns it with its socket. */
async function open(expected?: typeof IDENTITY) {
  const theirs: Connection[] = [];
  const time = new ManualTime();
  const sockets = new MemorySockets();
  await sockets.listen(address, (connection) => {
    theirs.push(connection);
    connection.onData((bytes) => {
      if (bytes.readInt16BE(4) !== ApiKey.ApiVersions) return;
      const { apiVersion, correlationId, bodyStart } = decodeRequestHeader(bytes.subarray(4));
      const request = decodeMessage(apiVersionsRequest, apiVersion, bytes.subarray(4), bodyStart);
      const answer = apiVersionsError(request, apiVersion, IDENTITY) ?? { errorCode: 0, apiKeys: APIS };
      connection.write(encodeResponseFrame(apiVersionsResponse, apiVersion, correlationId, answer));
    });
  });
  let socket: MemoryConnection | undefined;
  const connect: typeof PLAINTEXT.connect = async (...to) => {
    const connection = await PLAINTEXT.connect(...to);
    socket = connection as MemoryConnection;
    return connection;
  };
  const runtime = { clock: time, timers: time, random: new SeededRandom(1), files: nodeFiles, sockets };
  const times = { connectTimeoutMs: 1_000, requestTimeoutMs: 1_000, idleMs: -1 };
  const link = await ClientLink.open({
    runtime,
    security: { ...PLAINTEXT, connect },
    address,
    clientId: 't',
    expected,
    ...times,
  });
  return { time, link, socket: socket as unknown as MemoryConnection, broker: theirs[0] as Connection };
}

it('sends the expected node identity, and rejects a different node', async () => {
  expect((await open(IDENTITY)).link.isOpen).toBe(true);
  for (const other of [
    { clusterId: 'there', nodeId: 1 },
    { clusterId: 'here', nodeId: 2 },
  ]) {
    await expect(open(other)).rejects.toMatchObject({ isOtherNode: true, reason: /another node/ });
  }
});

it('times out a request without a response if the broker reads no bytes', async () => {
  const { time, link, socket } = await open();
  await link.sendPreparedWithoutResponse(Buffer.alloc(16), 5_000);
  socket.stalled = true;
  const sent = link.sendPreparedWithoutResponse(Buffer.alloc(16), 5_000);
  time.advance(4_999);
  expect(link.isOpen).toBe(true);
  time.advance(1);
  await expect(sent).rejects.toThrow('could not write the request within 5000 ms');
  expect(link.isOpen).toBe(false);
});

it('reads input that arrived while the process was suspended before it times out a request', async () => {
  const { time, link, broker } = await open();
  const answer = link.send(METADATA, 1, { topics: [] }, 5_000);
  // When a process resumes, its timers fire before its sockets are read.
  time.advance(60_000);
  broker.write(encodeResponseFrame(metadataResponse, 1, 2, { brokers: [], topics: [] }));
  expect((await answer).topics).toEqual([]);
  const silence = link.send(METADATA, 1, { topics: [] }, 5_000);
  time.advance(60_000);
  await expect(silence).rejects.toThrow('no response within 5000 ms');
});
