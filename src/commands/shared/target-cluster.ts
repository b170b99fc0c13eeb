/** Connects to the target cluster that --to-bootstrap-server, --to-command-config or --to-profile selects. */

import { VIA_KEY } from '../../base/via-key.ts';
import type { CommandContext } from '../../cli/command.ts';
import { usageError } from '../../cli/command-error.ts';
import { connect } from '../../cli/connection/connect.ts';
import { profileNamed, withProtection } from '../../cli/connection/profiles.ts';
import { routeOption, withRoute } from '../../cli/connection/route.ts';
import { profileProperties, profileServers, protectingProfileOf } from '../../cli/connection/target.ts';
import { readPropertiesFile } from '../../cli/files/properties-file.ts';
import type { ParsedOptions } from '../../cli/parser/parsed-options.ts';
import { producerPlan } from '../../cli/producer/producer-settings.ts';
import type { ClusterClient } from '../../client/cluster/cluster-client.ts';
import type { ProducerSettings } from '../../client/producer/settings.ts';

export interface TargetCluster {
  readonly cluster: ClusterClient;
  readonly settings: Partial<ProducerSettings>;
  readonly properties?: ReadonlyMap<string, string>;
}

/** Returns undefined if the options do not name another cluster. */
export async function connectTarget(
  context: CommandContext,
  options: ParsedOptions,
  clientId: string,
): Promise<TargetCluster | undefined> {
  const name = options.value('to-profile');
  const profile = name === undefined ? undefined : profileNamed(context, name);
  const file = options.value('to-command-config');
  const servers = options.value('to-bootstrap-server');
  const via = routeOption(context, 'to-via') ?? profile?.via;
  if ([servers, file, profile, via].every((given) => given === undefined)) return undefined;
  const stored =
    file === undefined && profile !== undefined
      ? await profileProperties(context, profile, servers, '--to-command-config')
      : file === undefined
        ? new Map<string, string>()
        : await readPropertiesFile(context, file);
  const bootstrap = servers ?? (profile && (await profileServers(context, profile))) ?? stored.get('bootstrap.servers');
  if (bootstrap === undefined)
    throw usageError('missing bootstrap servers for the target cluster', 'add --to-bootstrap-server HOST:PORT');
  const routed = withRoute(stored, via);
  const protecting = profile ?? (await protectingProfileOf(context, bootstrap, routed.get(VIA_KEY)));
  const properties = withProtection(context, routed, protecting);
  const origin =
    servers !== undefined ? '--to-bootstrap-server' : profile ? `the profile '${name}'` : `the file ${file}`;
  context.addressSources?.set(bootstrap, { addresses: bootstrap, origin });
  context.debug?.setting('bootstrap.servers', bootstrap, origin);
  context.debug?.settings(properties, file === undefined ? `the profile '${name}'` : `the file ${file}`);
  const { checked, settings } = await producerPlan(context, properties);
  const { batchBytes: _, ...others } = settings;
  return { cluster: connect(context, { bootstrap, clientId, checked }), settings: others, properties };
}
