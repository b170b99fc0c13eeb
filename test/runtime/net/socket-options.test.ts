/** Every kind of server and client treats `0.0.0.0` and idle connections as Java does. */
import { createSocket } from 'node:dgram';
import { once } from 'node:events';
import fs from 'node:fs';
import net from 'node:net';
import { describe, expect, it, onTestFinished } from 'vitest';
import { isFree } from '../../../src/runtime/net/free-address.ts';
import { openHttpServer } from '../../../src/runtime/net/http-server.ts';
import { bindHost } from '../../../src/runtime/net/socket-options.ts';
import { serveDatagrams, serveStreams } from '../../../src/runtime/net/stream-server.ts';
import { nodeRuntime } from '../../../src/runtime/node/node-runtime.ts';
import type { ListenerHandle } from '../../../src/runtime/runtime.ts';

const hasIpv6 = await isFree({ host: '::1', port: 0 }, nodeRuntime);
const LOOPBACKS = hasIpv6 ? ['127.0.0.1', '::1'] : ['127.0.0.1'];
const ANY = { host: '0.0.0.0', port: 0 };

const SERVERS: Record<string, (onPeer: (address: string) => void) => Promise<ListenerHandle>> = {
  'a Kafka listener': (onPeer) => nodeRuntime.sockets.listen(ANY, ({ remoteAddress }) => onPeer(remoteAddress)),
  'a stream server': (onPeer) =>
    serveStreams({ ...ANY, maxConnections: 9 }, async ({ remoteAddress, chunks }) => {
      onPeer(remoteAddress);
      await Array.fromAsync(chunks).catch(() => {});
    }),
  'an HTTP server': () => openHttpServer({ ...ANY, maxConnections: 9, requestTimeoutMs: 60_000 }, () => {}),
};

/** Returns the seconds until the next keep-alive probe of each end of the connections to a port. */
function probeDelays(port: number): number[] {
  const rows = ['tcp', 'tcp6'].flatMap((name) =>
    fs.existsSync(`/proc/net/${name}`) ? fs.readFileSync(`/proc/net/${name}`, 'utf8').split('\n') : [],
  );
  const suffix = `:${port.toString(16).toUpperCase().padStart(4, '0')}`;
  return rows
    .map((row) => row.trim().split(/\s+/))
    .filter(([, local, remote, state]) => state === '01' && (local?.endsWith(suffix) || remote?.endsWith(suffix)))
    .map(([, , , , , timer = '']) => (timer.startsWith('02') ? Number.parseInt(timer.slice(3), 16) / 100 : Infinity));
}

describe.each(Object.entries(SERVERS))('%s on 0.0.0.0', (name, open) => {
  it('accepts both address families, and reports plain addresses', async () => {
    const peers: string[] = [];
    const server = await open((address) => peers.push(address));
    onTestFinished(() => server.close());
    expect(server.host).toBe('0.0.0.0');
    for (const host of LOOPBACKS) {
      const socket = net.connect({ host, port: server.port });
      await once(socket, 'connect');
      onTestFinished(() => void socket.destroy());
    }
    if (name !== 'an HTTP server') await expect.poll(() => peers).toEqual(LOOPBACKS);
  });

  // Only Linux shows a socket's timers.
  it.runIf(process.platform === 'linux')('probes an idle connection within a minute, as its client does', async () => {
    const server = await open(() => {});
    onTestFinished(() => server.close());
    const client = await nodeRuntime.sockets.connect({ host: '127.0.0.1', port: server.port, timeoutMs: 60_000 });
    onTestFinished(() => client.destroy());
    await expect.poll(() => probeDelays(server.port).map((seconds) => seconds <= 60)).toEqual([true, true]);
  });
});

it('receives datagrams of both address families on 0.0.0.0', async () => {
  const peers: string[] = [];
  const server = await serveDatagrams(ANY, (_datagram, address) => peers.push(address));
  onTestFinished(() => server.close());
  for (const host of LOOPBACKS) {
    const socket = createSocket(host === '::1' ? 'udp6' : 'udp4');
    socket.send('hello', server.port, host, () => socket.close());
    await expect.poll(() => peers).toContain(host);
  }
});

it('binds only IPv4 on a machine without IPv6', async () => {
  const bind = async (host: string) => (host === '::' ? Promise.reject(new Error('EAFNOSUPPORT')) : host);
  expect(await bindHost('0.0.0.0', bind)).toBe('0.0.0.0');
  await expect(bindHost('::', bind)).rejects.toThrow('EAFNOSUPPORT');
});
