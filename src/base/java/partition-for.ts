/**
 * Maps a key to its coordinator partition, and formats a client's address. Both match Java's results, because Kafka's
 * brokers must compute the same values.
 */

import { javaHashCode } from './order.ts';

export function partitionFor(key: string, partitionCount: number): number {
  const hash = javaHashCode(key);
  // Kafka takes the absolute value, and uses 0 for the minimum 32-bit integer, which has none.
  return (hash === -2147483648 ? 0 : Math.abs(hash)) % partitionCount;
}

/** Prints an address like Java's InetAddress without a host name: `/127.0.0.1`, `/0:0:0:0:0:0:0:1`. */
export function javaAddress(address: string): string {
  const bare = address.replace(/%.*$/, '');
  const mapped = /^::ffff:(\d+\.\d+\.\d+\.\d+)$/i.exec(bare);
  if (mapped !== null) return `/${mapped[1]}`;
  if (!bare.includes(':')) return `/${bare}`;
  const [head = '', tail] = bare.split('::');
  const left = head === '' ? [] : head.split(':');
  const right = tail === undefined || tail === '' ? [] : tail.split(':');
  const zeros = tail === undefined ? 0 : Math.max(0, 8 - left.length - right.length);
  const parts = [...left, ...Array<string>(zeros).fill('0'), ...right];
  return `/${parts.map((part) => part.toLowerCase().replace(/^0+(?=.)/, '')).join(':')}`;
}
