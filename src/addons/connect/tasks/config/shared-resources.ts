/** Finds another connector that has claimed the same external resource, such as a replication slot. */
import { excerpt } from '../../../../base/excerpt.ts';
import { parseConfig } from '../../plugin/config.ts';
import type { ConfigProblem, Connector, Properties } from '../../plugin/plugin.ts';
import type { TaskHost } from '../task.ts';
import { Secrets } from './secrets.ts';

/** The stored connectors by name. */
export type StoredConnectors = ReadonlyMap<string, { readonly config: Properties }>;

/** `config` is valid and resolved, and has its defaults. */
export function sharedResourceProblems(
  host: TaskHost,
  connector: Connector,
  config: Properties,
  stored: StoredConnectors,
): ConfigProblem[] {
  const own = connector.exclusiveResource?.(config);
  if (own === undefined) return [];
  const claimsIt = (other: Properties): boolean => {
    try {
      if (host.plugins.find(other['connector.class'] ?? '', 'connector')?.className !== connector.className)
        return false;
      return (
        connector.exclusiveResource?.(parseConfig(connector.config, new Secrets(host).resolve(other)))?.id === own.id
      );
    } catch {
      // A connector whose config is invalid does not run.
      return false;
    }
  };
  const [rival] = [...stored].find(([name, other]) => name !== config.name && claimsIt(other.config)) ?? [];
  if (rival === undefined) return [];
  const message = `the connector '${excerpt(rival, 200)}' already uses this ${own.key} on the same server; set another ${own.key}`;
  return [{ key: own.key, message }];
}
