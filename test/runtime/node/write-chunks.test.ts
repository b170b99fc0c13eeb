import { EventEmitter } from 'node:events';
import type { Socket } from 'node:net';
import { expect, it, onTestFinished, vi } from 'vitest';
import { chunkBytesOf, writeInChunks } from '../../../src/runtime/node/write-chunks.ts';

function tlsSocket() {
  const socket = Object.assign(new EventEmitter(), { encrypted: true, write: vi.fn() });
  onTestFinished(() => void socket.emit('close'));
  return socket as typeof socket & Socket;
}

it('gives a few sockets large chunks, and each of hundreds one TLS record', () => {
  const sockets = Array.from({ length: 300 }, tlsSocket);
  const sizes = sockets.map(chunkBytesOf);
  expect([sizes[0], sizes.at(-1)]).toEqual([512 * 1024, 16 * 1024]);
  expect(sizes.reduce((sum, size) => sum + size)).toBeLessThan(10 * 2 ** 20);
  for (const socket of sockets) socket.emit('close');
  expect(chunkBytesOf(tlsSocket())).toBe(512 * 1024);
});

it('writes all bytes in order, and reports only the last chunk', () => {
  const socket = tlsSocket();
  const bytes = Buffer.alloc(1_200_000, '0123456');
  const written = (): void => {};
  writeInChunks(socket, bytes, written);
  const { calls } = socket.write.mock;
  expect(calls.map(([, callback]) => callback)).toEqual([undefined, undefined, written]);
  expect(Buffer.concat(calls.map(([chunk]) => chunk)).equals(bytes)).toBe(true);
});
