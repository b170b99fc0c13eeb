/**
 * `host.name`, `port` and their advertised counterparts, which configured a broker's only listener before `listeners`
 * existed.
 */
import type { Properties } from '../config-values.ts';

export const OLD_LISTENER_KEYS: readonly string[] = ['host.name', 'port', 'advertised.host.name', 'advertised.port'];
const DEFAULT_PORT = '9092';

export function namesOldListener(properties: Properties): boolean {
  return OLD_LISTENER_KEYS.some((key) => properties.has(key));
}

/** Replaces the old host and port keys with the equivalent `listeners` and `advertised.listeners`. */
export function addListeners(converted: Map<string, string>): void {
  const [host = '', port = DEFAULT_PORT, advertisedHost, advertisedPort] = OLD_LISTENER_KEYS.map((key) => {
    const text = converted.get(key)?.trim();
    converted.delete(key);
    return text === '' ? undefined : text;
  });
  if (!converted.has('listeners')) converted.set('listeners', `PLAINTEXT://${host}:${port}`);
  if ((advertisedHost ?? advertisedPort) === undefined || converted.has('advertised.listeners')) return;
  converted.set('advertised.listeners', `PLAINTEXT://${advertisedHost ?? host}:${advertisedPort ?? port}`);
}
