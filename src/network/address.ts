/** Parses and formats node addresses. */
import { AddressError } from '../base/address-error.ts';

export { addressText } from '../base/address-text.ts';

export interface Address {
  readonly host: string;
  readonly port: number;
}

const IPV6 = /^[\da-f]*:[\da-f]*:[\da-f:.]*(?:%.+)?$/i;

/** Parses `host:port,[v6]:port,PROTOCOL://host:port`. As in Java, an IPv6 address needs no brackets. */
export function parseAddresses(text: string): Address[] {
  const addresses: Address[] = [];
  for (const part of text.split(',')) {
    const word = part.trim();
    if (word === '') continue;
    const match = /^(?:[0-9a-zA-Z\-%._]*:\/\/)?(?:\[([^\]]+)\]|([^[\]/]+)):(\d+)$/.exec(word);
    if (match === null || (match[2]?.includes(':') && !IPV6.test(match[2]))) {
      throw new AddressError(`'${word}' is not an address`, `Invalid url in bootstrap.servers: ${word}`);
    }
    const port = Number(match[3]);
    if (port > 65535) {
      throw new AddressError(`invalid port in '${word}'`, `Invalid port in bootstrap.servers: ${word}`);
    }
    addresses.push({ host: (match[1] ?? match[2]) as string, port });
  }
  if (addresses.length === 0) {
    throw new AddressError(
      'no broker address was given',
      'You must set either bootstrap.servers or bootstrap.controllers',
    );
  }
  return addresses;
}
