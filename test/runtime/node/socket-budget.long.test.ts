/** The kernel's buffers of real sockets, as /proc/net/tcp reports them. */
import { once } from 'node:events';
import net from 'node:net';
import { afterEach, describe, expect, it, onTestFinished, vi } from 'vitest';
import { libc } from '../../../src/runtime/node/kernel/libc.ts';
import { descriptorOf } from '../../../src/runtime/node/kernel/sendfile.ts';
import { setReceiveBuffer, socketMemory } from '../../../src/runtime/node/kernel/socket-options.ts';
import { nodeSockets } from '../../../src/runtime/node/node-sockets.ts';
import { newSocketShare, SocketBuffer, useSocketShare } from '../../../src/runtime/node/socket-budget.ts';
import type { Connection, SocketBufferSizes } from '../../../src/runtime/runtime.ts';
import { socketQueueBytes } from '../../support/socket-queues.ts';

const MIB = 1024 * 1024;
const SHARE_BYTES = 8 * MIB;
const CLIENTS = 20;
/** The smallest buffer, and the packet by which the kernel may exceed it. */
const SLACK_BYTES = CLIENTS * 192 * 1024;
const PAYLOAD = Buffer.alloc(48 * MIB);

afterEach(() => useSocketShare(null));

/** Returns the bytes in the server's buffers once they have stopped growing. */
async function bufferedBy(
  serve: (connection: Connection, stalled: () => void) => void,
  use: (client: net.Socket) => void,
  sizes: SocketBufferSizes = {},
): Promise<number> {
  let stalled = 0;
  const listener = await nodeSockets.listen({ host: '127.0.0.1', port: 0, ...sizes }, (connection) => {
    onTestFinished(() => connection.destroy());
    serve(connection, () => stalled++);
  });
  onTestFinished(() => listener.close());
  for (let count = 1; count <= CLIENTS; count++) {
    const client = net.connect(listener.port, '127.0.0.1').on('error', () => {});
    onTestFinished(() => void client.destroy());
    use(client);
    await vi.waitUntil(() => stalled === count, { interval: 1, timeout: 30_000 });
  }
  let bytes = -1;
  await vi.waitUntil(async () => {
    const before = bytes;
    [bytes = 0] = await socketQueueBytes(listener.port);
    return bytes === before;
  }, 30_000);
  return bytes;
}

const upload = (client: net.Socket) => void client.write(PAYLOAD);
const freeze = (client: net.Socket) => void client.pause();

function readThenPause(connection: Connection, stalled: () => void): void {
  let left = 16 * MIB;
  connection.onData(({ length }) => {
    if (left > 0 && left <= length) {
      connection.pause();
      stalled();
    }
    left -= length;
  });
}

function pauseAtOnce(connection: Connection, stalled: () => void): void {
  connection.pause();
  stalled();
}

function writeMuch(connection: Connection, stalled: () => void): void {
  connection.write(PAYLOAD);
  stalled();
}

// Only Linux with node:ffi can set the options.
describe.skipIf(typeof libc() === 'string')('socket buffers', () => {
  it('stay within the share while uploads are paused', async () => {
    useSocketShare(newSocketShare(SHARE_BYTES, ['receive']));
    expect(await bufferedBy(readThenPause, upload)).toBeLessThan(SHARE_BYTES + SLACK_BYTES);
  });

  it('stay within the share while clients do not read, and are released with their sockets', async () => {
    const share = newSocketShare(SHARE_BYTES, ['send']);
    useSocketShare(share);
    const clients: net.Socket[] = [];
    expect(await bufferedBy(writeMuch, (client) => clients.push(client.pause()))).toBeLessThan(
      SHARE_BYTES + SLACK_BYTES,
    );
    for (const client of clients) client.destroy();
    await vi.waitFor(() => expect([...share.counters]).toEqual([0, 0]), 30_000);
  });

  it.each([
    ['receive', readThenPause, upload],
    ['receive', pauseAtOnce, upload],
    ['send', writeMuch, freeze],
  ] as const)(
    'are reset if even the smallest ones would exceed the limit of the process (%s, %o)',
    async (direction, serve, use) => {
      const shareBytes = 512 * 1024;
      useSocketShare(newSocketShare(shareBytes, [direction], shareBytes));
      const closed: unknown[] = [];
      let count = 0;
      let port = 0;
      await bufferedBy((connection, stalled) => {
        const index = count++;
        port = connection.localPort;
        connection.onClose((error?: NodeJS.ErrnoException) => closed.push([index, error?.code]));
        serve(connection, stalled);
      }, use);
      await vi.waitFor(async () => expect((await socketQueueBytes(port))[0]).toBeLessThanOrEqual(shareBytes), 30_000);
      expect(closed).toContainEqual([0, 'ENOBUFS']);
      expect(closed.length).toBeLessThan(CLIENTS);
    },
  );

  it('are not reset while they wait for the node, and only its reclaimable pages exceed the limit', async () => {
    const processBytes = 1024 * MIB;
    const rss = vi.spyOn(process.memoryUsage, 'rss').mockReturnValue(processBytes * (15 / 16));
    onTestFinished(() => rss.mockRestore());
    useSocketShare(newSocketShare(512 * 1024, ['receive'], processBytes));
    const closed: unknown[] = [];
    await bufferedBy((connection, stalled) => {
      connection.onClose((error) => closed.push(error));
      pauseAtOnce(connection, stalled);
    }, upload);
    const checks = rss.mock.calls.length;
    await vi.waitUntil(() => closed.length > 0 || rss.mock.calls.length > checks + 2, 30_000);
    expect(closed).toEqual([]);
  });

  it('keep their size while a connection is idle, and are no longer charged', async () => {
    const share = newSocketShare(64 * MIB, ['receive']);
    const server = net.createServer().listen(0, '127.0.0.1');
    onTestFinished(() => void server.close());
    await once(server, 'listening');
    const client = net.connect((server.address() as net.AddressInfo).port, '127.0.0.1');
    const [socket] = (await once(server, 'connection')) as [net.Socket];
    onTestFinished(() => void client.destroy());
    onTestFinished(() => void socket.destroy());
    setReceiveBuffer(descriptorOf(socket), 200_000);
    const buffer = new SocketBuffer(socket, 'receive', share);
    buffer.moved(MIB);
    expect(share.counters[0]).toBeGreaterThan(0);
    buffer.releaseIfIdle();
    buffer.releaseIfIdle();
    expect([socketMemory(descriptorOf(socket))?.receiveBufferBytes, share.counters[0]]).toEqual([400_000, 0]);
  });

  it('have room for two packets of loopback if they send files', async () => {
    const share = newSocketShare(1, ['send']);
    useSocketShare(share);
    await bufferedBy((connection, stalled) => {
      connection.fileSending?.write([PAYLOAD], () => {});
      stalled();
    }, freeze);
    expect(share.counters[0]).toBeGreaterThanOrEqual(CLIENTS * 2 * 65_536);
  });

  it('have the sizes that the listener sets', async () => {
    const sizes = { receiveBufferBytes: 64 * 1024, sendBufferBytes: 64 * 1024 };
    expect(await bufferedBy(readThenPause, upload, sizes)).toBeLessThan(SLACK_BYTES);
    expect(await bufferedBy(writeMuch, freeze, sizes)).toBeLessThan(SLACK_BYTES);
  });
});
