/** A proxy to one broker that makes every response of one API fail. */
import { once } from 'node:events';
import net from 'node:net';
import type { ISocketFactory } from '../../../../src/entry/kafkajs.ts';
import { apiOf } from '../../../../src/protocol/apis.ts';
import { ErrorCode } from '../../../../src/protocol/error-codes.ts';
import { decodeRequestHeader, decodeResponseFrame, encodeResponseFrame } from '../../../../src/protocol/frames.ts';
import { schemaOf } from '../../../protocol/schemas.ts';

/** An error code, or `close` to close the connection instead of responding. */
export type Fault = keyof typeof ErrorCode | 'close';

function onFrames(socket: net.Socket, handle: (frame: Buffer) => void): void {
  let pending = Buffer.alloc(0);
  socket.on('data', (chunk: Buffer) => {
    pending = Buffer.concat([pending, chunk]);
    while (pending.length >= 4 && pending.length >= 4 + pending.readInt32BE()) {
      const end = 4 + pending.readInt32BE();
      handle(pending.subarray(0, end));
      pending = pending.subarray(end);
    }
  });
}

function setCodes(value: unknown, code: number): void {
  if (typeof value !== 'object' || value === null || ArrayBuffer.isView(value)) return;
  for (const [name, field] of Object.entries(value)) {
    if (/errorCode$/i.test(name)) Object.assign(value, { [name]: code });
    else setCodes(field, code);
  }
}

export async function startFaultyProxy(brokerPort: number) {
  const faults = new Map<string | undefined, Fault>();
  const server = net.createServer({ noDelay: true }, (client) => {
    const broker = net.connect({ port: brokerPort, host: '127.0.0.1', noDelay: true });
    const requests: { apiKey: number; apiVersion: number }[] = [];
    client.on('error', () => {}).on('close', () => broker.destroy());
    broker.on('error', () => {}).on('close', () => client.destroy());
    onFrames(client, (frame) => {
      requests.push(decodeRequestHeader(frame.subarray(4)));
      broker.write(frame);
    });
    onFrames(broker, (frame) => {
      const { apiKey, apiVersion } = requests.shift()!;
      const api = apiOf(apiKey)?.name;
      const fault = faults.get(api);
      if (fault === undefined) return client.write(frame);
      if (fault === 'close') return client.destroy();
      const schema = schemaOf(`${api}Response`);
      const { correlationId, body } = decodeResponseFrame(schema, apiVersion, frame.subarray(4));
      const { topics, coordinators, groups } = body as Record<string, unknown[]>;
      // Only some versions of these responses have a top-level code.
      const nested = api === 'Metadata' ? topics : [coordinators, groups].find((list) => list?.length);
      setCodes(api === 'ListGroups' ? body : (nested ?? body), ErrorCode[fault]);
      return client.write(encodeResponseFrame(schema, apiVersion, correlationId, body));
    });
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const { port } = server.address() as net.AddressInfo;
  const socketFactory: ISocketFactory = ({ onConnect }) => net.connect(port, '127.0.0.1', onConnect);
  return { faults, socketFactory, close: () => void server.close() };
}
