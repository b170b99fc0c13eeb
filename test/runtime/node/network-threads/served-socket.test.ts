import { describe, expect, it, vi } from 'vitest';
import { MIN_READ_AHEAD_BYTES } from '../../../../src/runtime/node/network-threads/messages.ts';
import {
  MAX_READ_AHEAD_BYTES,
  ServedSocket,
  THREAD_ALLOWANCE_BYTES,
} from '../../../../src/runtime/node/network-threads/served-socket.ts';

/** Part of a frame that never ends. */
const READ = Buffer.alloc(16 * 1024, 0x7f);

/** A thread whose event loop consumes nothing, and whose peers send for as long as they are read. */
function busyThread() {
  const host = { mailbox: { post() {} }, input: { send: vi.fn() }, borrowedBytes: 0, closed() {} };
  const flood = () => {
    const peer = { isPaused: false, readBytes: 0, receive: (_: Buffer) => {}, close: () => {} };
    const connection = {
      onData: (receive: (bytes: Buffer) => void) => (peer.receive = receive),
      onClose: (close: () => void) => (peer.close = close),
      isEncrypted: true,
      onPeerEnd() {},
      pause: () => (peer.isPaused = true),
      resume: () => (peer.isPaused = false),
    };
    const socket = new ServedSocket(0, connection as never, host as never);
    for (; !peer.isPaused; peer.readBytes += READ.length) peer.receive(READ);
    return Object.assign(peer, { socket });
  };
  return { host, flood };
}

describe('the read-ahead of a network thread', () => {
  it('shrinks to the minimum for each connection once the allowance is used up', () => {
    const { host, flood } = busyThread();
    const peers = Array.from({ length: 20 }, flood);
    expect([peers[0]?.readBytes, peers[19]?.readBytes]).toEqual([MAX_READ_AHEAD_BYTES, MIN_READ_AHEAD_BYTES]);
    expect(host.borrowedBytes).toBe(THREAD_ALLOWANCE_BYTES);
    peers[19]?.socket.obey(['consumed', 0, MIN_READ_AHEAD_BYTES / 2]);
    expect(peers[19]?.isPaused).toBe(false);
  });

  it('wakes the event loop for an incomplete frame once the socket is paused', () => {
    const { host, flood } = busyThread();
    flood();
    const needed = host.input.send.mock.calls.map(([, , isNeeded]) => isNeeded);
    expect(needed.indexOf(true)).toBe(needed.length - 1);
  });

  it('gets back the allowance of connections that close', () => {
    const { host, flood } = busyThread();
    for (const peer of Array.from({ length: 20 }, flood)) peer.close();
    expect(host.borrowedBytes).toBe(0);
    expect(flood().readBytes).toBe(MAX_READ_AHEAD_BYTES);
  });
});
