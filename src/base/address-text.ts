/** Hosts as they are written next to a port or in a URL, where an IPv6 address is in brackets. */

export function hostText(host: string): string {
  return host.includes(':') ? `[${host}]` : host;
}

/** Formats `host:port`. */
export function addressText({ host, port }: { readonly host: string; readonly port: number }): string {
  return `${hostText(host)}:${port}`;
}

export function withoutBrackets(host: string): string {
  return host.replace(/^\[(.*)\]$/, '$1');
}

/** Returns the host of `host:port` or `host`, without brackets. */
export function hostOf(address: string): string {
  return withoutBrackets(address.replace(/:\d+$/, ''));
}
