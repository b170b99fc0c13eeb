/**
 * Allocates ports for nodes with fixed addresses. They are below the ephemeral range, so a restarted node finds its
 * port free.
 *
 * A port is unused between its allocation and the node's start. Each test file therefore reserves whole blocks by
 * listening on their first port, so concurrent files and runs never collide.
 */
import net from 'node:net';
import process from 'node:process';

const [LOWEST = 10_000, HIGHEST = 19_999] = process.env['KTS_TEST_PORTS']?.split('-').map(Number) ?? [];
const BLOCK_PORTS = 50;
const BLOCKS = Math.floor((HIGHEST + 1 - LOWEST) / BLOCK_PORTS);

let next = 0;
let left = 0;

/** Null where the port is taken. */
function listenOn(port: number): Promise<net.Server | null> {
  return new Promise((resolve) => {
    const server = net.createServer((socket) => socket.destroy());
    server.once('error', () => resolve(null));
    server.listen(port, '127.0.0.1', () => resolve(server));
  });
}

async function takeBlock(): Promise<void> {
  for (;;) {
    const first = LOWEST + BLOCK_PORTS * Math.floor(Math.random() * BLOCKS);
    const held = await listenOn(first);
    if (held === null) continue;
    held.unref();
    next = first + 1;
    left = BLOCK_PORTS - 1;
    return;
  }
}

async function isFree(port: number): Promise<boolean> {
  const server = await listenOn(port);
  if (server === null) return false;
  await new Promise((resolve) => server.close(resolve));
  return true;
}

/** Returns the first of `count` consecutive ports, at most one block. */
export async function freePortsInARow(count: number): Promise<number> {
  for (;;) {
    while (left < count) await takeBlock();
    const first = next;
    next += count;
    left -= count;
    const free = await Promise.all(Array.from({ length: count }, (_, i) => isFree(first + i)));
    if (free.every(Boolean)) return first;
  }
}

export function freePort(): Promise<number> {
  return freePortsInARow(1);
}
