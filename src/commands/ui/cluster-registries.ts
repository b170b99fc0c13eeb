/** Assigns the registries of `--schema-registry [CLUSTER=]URL` to the clusters that `--cluster` names. */
import type { CommandContext } from '../../console/command.ts';
import { usageError } from '../../console/command-error.ts';
import { optionsOf } from '../../console/connection/registry.ts';
import type { ClusterOptions } from '../../web/server/cluster.ts';

const EXAMPLE = 'for example --cluster dev=localhost:9092 --schema-registry dev=http://localhost:8081';

/** The key of a URL without a cluster name is undefined. An error never quotes a URL, which may hold a password. */
export function parseRegistries(values: readonly string[], names: readonly string[]): Map<string | undefined, string> {
  const urls = new Map<string | undefined, string>();
  for (const text of values) {
    const [, name, url = text] = /^([^=/]+)=(\w+:\/\/.*)$/s.exec(text) ?? [];
    if (name !== undefined && !names.includes(name)) {
      throw usageError(`--schema-registry names cluster '${name}', which no --cluster defines`, EXAMPLE);
    }
    if (urls.has(name)) {
      throw usageError(
        `--schema-registry is given twice${name === undefined ? '' : ` for cluster '${name}'`}`,
        EXAMPLE,
      );
    }
    urls.set(name, url);
  }
  return urls;
}

/** The option overrides a profile's registry. The profile's credentials are sent only to its own registry. */
export function withRegistries(
  context: CommandContext,
  clusters: readonly ClusterOptions[],
  values: readonly string[],
): Promise<ClusterOptions[]> {
  const names = clusters.map(({ name }) => name);
  const urls = parseRegistries(values, names);
  return Promise.all(
    clusters.map(async (cluster) => {
      const url = urls.get(cluster.name) ?? urls.get(undefined);
      const isOwn = url?.replace(/\/+$/, '') === cluster.schemaRegistry?.url.replace(/\/+$/, '');
      if (url === undefined || isOwn) return cluster;
      return { ...cluster, schemaRegistry: await optionsOf(context, url, new Map()) };
    }),
  );
}
