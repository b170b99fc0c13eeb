/**
 * CIDR address ranges in ACLs (KIP-1276): parses them as Kafka does, with Kafka's error messages, and tests whether
 * they contain a host.
 */

import { withoutBrackets } from './address-text.ts';
import { addressBytes } from './ip-address.ts';
import { tryOr } from './try-or.ts';

export interface AddressRange {
  contains(address: string): boolean;
}

/** Whether the host of an ACL is meant as a range. */
export function isRange(host: string): boolean {
  return host.includes('/');
}

/** Throws a RangeError that describes the problem. */
export function addressRange(text: string): AddressRange {
  const { bytes, prefixLength } = text.includes(':') ? ipv6Range(text) : ipv4Range(text);
  return {
    contains: (address) => {
      const other = bytesOrNull(address);
      return other !== null && other.length === bytes.length && haveSamePrefix(bytes, other, prefixLength);
    },
  };
}

interface Range {
  readonly bytes: Uint8Array;
  readonly prefixLength: number;
}

function ipv4Range(text: string): Range {
  const parts = /^(\d{1,3})\.(\d{1,3})\.(\d{1,3})\.(\d{1,3})\/(\d{1,2})$/.exec(text)?.slice(1).map(Number);
  if (parts === undefined) throw new RangeError(`Could not parse [${text}]`);
  const prefixLength = parts.pop() as number;
  for (const part of parts) if (part > 255) throw new RangeError(`Value [${part}] not in range [0,255]`);
  if (prefixLength > 32) throw new RangeError(`Value [${prefixLength}] not in range [0,32]`);
  return { bytes: Uint8Array.from(parts), prefixLength };
}

function ipv6Range(text: string): Range {
  const slash = text.indexOf('/');
  if (slash < 0) throw new RangeError(`Could not parse [${text}] - missing prefix length`);
  const length = text.slice(slash + 1);
  if (!/^[+-]?\d+$/.test(length)) throw new RangeError(`Could not parse [${text}] - invalid prefix length`);
  const prefixLength = Number(length);
  if (prefixLength < 0 || prefixLength > 128) {
    throw new RangeError(`Could not parse [${text}] - prefix length must be between 0 and 128`);
  }
  const address = text.slice(0, slash);
  const bytes = bytesOrNull(withoutBrackets(address));
  if (bytes === null) throw new RangeError(`Could not parse [${address}]`);
  if (bytes.length !== 16) throw new RangeError(`Could not parse [${address}] - not an IPv6 address`);
  return { bytes, prefixLength };
}

function bytesOrNull(address: string): Uint8Array | null {
  return tryOr(() => addressBytes(address), null);
}

function haveSamePrefix(a: Uint8Array, b: Uint8Array, bits: number): boolean {
  const whole = bits >> 3;
  for (let i = 0; i < whole; i++) if (a[i] !== b[i]) return false;
  const rest = bits & 7;
  if (rest === 0) return true;
  return ((a[whole] as number) ^ (b[whole] as number)) >> (8 - rest) === 0;
}
