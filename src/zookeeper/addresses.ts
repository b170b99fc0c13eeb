/**
 * Parses the addresses in `zookeeper.connect` and `--zookeeper`, which kts treats as the addresses of KRaft
 * controllers.
 */
import { addressText } from '../base/address-text.ts';
import { type HostAndPort, parseHostAndPort } from '../config/quorum-voters.ts';

const DEFAULT_PORT = 2181;

export interface ZookeeperAddresses {
  readonly servers: readonly HostAndPort[];
  /** Empty when the text has no chroot. */
  readonly chroot: string;
}

/** Parses `host[:port],host[:port][/chroot]`. Invalid addresses are skipped. */
export function parseZookeeperConnect(text: string): ZookeeperAddresses {
  const slash = text.indexOf('/');
  const hosts = slash < 0 ? text : text.slice(0, slash);
  const servers = hosts
    .split(',')
    .map((word) => word.trim())
    .filter((word) => word !== '')
    .flatMap((word) => {
      const isWhole = /:\d+$/.test(word) && !/^[^[]*:.*:/.test(word);
      return parseHostAndPort(isWhole ? word : `${word}:${DEFAULT_PORT}`) ?? [];
    });
  return { servers, chroot: slash < 0 ? '' : text.slice(slash).trim() };
}

export function joinAddresses(servers: readonly HostAndPort[]): string {
  return servers.map(addressText).join(',');
}
