/** The client property that names the route to a cluster, as `--via` does. The routes are in runtime/net/routes. */
export const VIA_KEY = 'kts.via';

/** Returns the route that client properties name, or undefined for direct connections. */
export function viaOf(properties: ReadonlyMap<string, string>): string | undefined {
  const via = properties.get(VIA_KEY)?.trim();
  return via === '' || via === 'none' ? undefined : via;
}
