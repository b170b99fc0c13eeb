/** Converts IP addresses between text and their 4 or 16 bytes, and recognizes loopback addresses. */
import { tryOr } from './try-or.ts';

const MAPPED = [...new Array<number>(10).fill(0), 0xff, 0xff];

/**
 * Throws a RangeError if the text is not an IP address. An IPv4-mapped IPv6 address (`::ffff:10.0.0.1`) yields 4 bytes.
 */
export function addressBytes(text: string): Uint8Array {
  if (!text.includes(':')) return ipv4Bytes(text);
  const [head = '', tail, beyond] = (text.split('%')[0] as string).split('::');
  const front = groupsOf(head);
  const back = tail === undefined ? [] : groupsOf(tail);
  const missing = 8 - front.length - back.length;
  if (beyond !== undefined || (tail === undefined ? missing !== 0 : missing < 1)) {
    throw new RangeError(`not an IP address: ${text}`);
  }
  const bytes = new Uint8Array(16);
  [...front, ...new Array<number>(missing).fill(0), ...back].forEach((group, index) => {
    bytes[index * 2] = group >>> 8;
    bytes[index * 2 + 1] = group & 0xff;
  });
  return MAPPED.every((byte, index) => bytes[index] === byte) ? bytes.slice(12) : bytes;
}

/** Formats the address as Java does and as ACLs expect, without `::` compression. Other text is returned unchanged. */
export function hostAddress(text: string): string {
  if (!text.includes(':')) return text;
  return tryOr(() => bytesToAddress(addressBytes(text)), text);
}

/** Formats an address of 4 or 16 bytes. */
export function bytesToAddress(bytes: Uint8Array): string {
  if (bytes.length === 4) return bytes.join('.');
  const groups: string[] = [];
  for (let i = 0; i < 16; i += 2) groups.push((((bytes[i] as number) << 8) | (bytes[i + 1] as number)).toString(16));
  return groups.join(':');
}

function ipv4Bytes(text: string): Uint8Array {
  const parts = text.split('.');
  if (parts.length !== 4 || parts.some((part) => !/^\d{1,3}$/.test(part) || Number(part) > 255)) {
    throw new RangeError(`not an IP address: ${text}`);
  }
  return Uint8Array.from(parts, Number);
}

/** Parses IPv6 groups. The last two groups may be written as an IPv4 address. */
function groupsOf(text: string): number[] {
  if (text === '') return [];
  return text.split(':').flatMap((group, index, all) => {
    if (index === all.length - 1 && group.includes('.')) {
      const [a, b, c, d] = ipv4Bytes(group) as unknown as readonly [number, number, number, number];
      return [(a << 8) | b, (c << 8) | d];
    }
    if (!/^[0-9a-f]{1,4}$/i.test(group)) throw new RangeError(`invalid IPv6 address group: ${group}`);
    return [Number.parseInt(group, 16)];
  });
}

export function isAddress(text: string): boolean {
  return tryOr(() => addressBytes(text).length > 0, false);
}

/** Whether the text is an address in 127.0.0.0/8, also IPv4-mapped, or ::1. An IPv6 address may be in brackets. */
export function isLoopbackAddress(text: string): boolean {
  const address = /^\[(.*:.*)\]$/.exec(text)?.[1] ?? text;
  if (!isAddress(address)) return false;
  const bytes = addressBytes(address);
  return bytes.length === 4 ? bytes[0] === 127 : bytesToAddress(bytes) === '0:0:0:0:0:0:0:1';
}

/** Whether the host is a loopback address or the name `localhost`. No name is resolved. */
export function isLoopbackHost(host: string): boolean {
  return host.toLowerCase() === 'localhost' || isLoopbackAddress(host);
}
