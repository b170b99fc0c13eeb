/**
 * The last resort against the kernel's socket buffers. Even the smallest ones hold about 100 KB, so a thousand clients that freeze or
 * wait at once can take the process beyond its limit. Their connections are then reset, which costs them only a retry.
 */
import { readFileSync } from 'node:fs';
import type { Socket } from 'node:net';
import { tryOr } from '../../base/try-or.ts';
import { descriptorOf } from './kernel/sendfile.ts';
import { discardOnClose, socketMemory } from './kernel/socket-options.ts';

/** A socket that holds less is keeping up, and resetting it would gain little. */
const MIN_HELD_BYTES = 32 * 1024;

/** The part of the resident set that the kernel can drop instead of killing the process. Most of it is Node's own code. */
export function reclaimableBytes(): number {
  const status = tryOr(() => readFileSync('/proc/self/status', 'latin1'), '');
  return 1024 * Number(/^RssFile:\s*(\d+)/m.exec(status)?.[1] ?? 0);
}

/**
 * Resets sockets in the given order until all of them together hold no more than `maxBytes`. Unread bytes wait for this node and not
 * for their clients, so `unreadAllowanceBytes` of them do not count.
 */
export function resetOverflow(sockets: Iterable<Socket>, maxBytes: number, unreadAllowanceBytes: number): void {
  const holdings = Array.from(sockets, (socket) => {
    const { unreadBytes = 0, queuedBytes = 0 } = socketMemory(descriptorOf(socket)) ?? {};
    return { socket, unreadBytes, queuedBytes };
  });
  let allUnreadBytes = holdings.reduce((sum, { unreadBytes }) => sum + unreadBytes, -unreadAllowanceBytes);
  let allQueuedBytes = holdings.reduce((sum, { queuedBytes }) => sum + queuedBytes, 0);
  for (const { socket, unreadBytes, queuedBytes } of holdings) {
    if (Math.max(0, allUnreadBytes) + allQueuedBytes <= maxBytes) return;
    if ((allUnreadBytes > 0 ? unreadBytes : 0) + queuedBytes < MIN_HELD_BYTES) continue;
    allUnreadBytes -= unreadBytes;
    allQueuedBytes -= queuedBytes;
    discardOnClose(descriptorOf(socket));
    const message = "the buffers of stalled sockets would exceed the node's memory budget";
    socket.destroy(Object.assign(new Error(message), { code: 'ENOBUFS' }));
  }
}
