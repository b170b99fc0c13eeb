/** The second cluster of a command that works between two: from --to-bootstrap-server, --to-command-config, --to-profile. */

import { EXIT } from '../../base/kts-error.ts';
import { nearestWord } from '../../base/nearest.ts';
import type { ClusterClient } from '../../client/cluster/cluster-client.ts';
import type { ProducerSettings } from '../../client/producer/settings.ts';
import type { CommandContext } from '../../console/command.ts';
import { CommandError, usageError } from '../../console/command-error.ts';
import { connect } from '../../console/connection/connect.ts';
import { type Profile, readProfiles } from '../../console/connection/profiles.ts';
import { readPropertiesFile } from '../../console/files/properties-file.ts';
import type { ParsedOptions } from '../../console/parser/parsed-options.ts';
import { producerPlan } from '../../console/producer/producer-settings.ts';

export interface TargetCluster {
  readonly cluster: ClusterClient;
  readonly settings: Partial<ProducerSettings>;
}

/** Undefined when the options name no second cluster. */
export async function connectTarget(
  context: CommandContext,
  options: ParsedOptions,
): Promise<TargetCluster | undefined> {
  const profile = profileOf(context, options.value('to-profile'));
  const config = options.value('to-command-config') ?? profile?.clientConfig;
  const properties =
    typeof config === 'string'
      ? await readPropertiesFile(context, config)
      : new Map(Object.entries(config ?? {}).map(([key, value]) => [key, String(value)]));
  const bootstrap =
    options.value('to-bootstrap-server') ?? profile?.bootstrapServer ?? properties.get('bootstrap.servers');
  if (bootstrap === undefined && config === undefined && profile === undefined) return undefined;
  if (bootstrap === undefined) throw usageError('which brokers does the second topic have?', '--to-bootstrap-server');
  const { checked, settings } = await producerPlan(context, properties);
  const { batchBytes: _, ...others } = settings;
  return { cluster: connect(context, { bootstrap, clientId: 'kts-copy', checked }), settings: others };
}

function profileOf(context: CommandContext, name: string | undefined): Profile | undefined {
  if (name === undefined) return undefined;
  const profiles = readProfiles(context)?.profiles ?? {};
  if (Object.hasOwn(profiles, name)) return profiles[name];
  const near = nearestWord(name, Object.keys(profiles));
  throw new CommandError(`there is no profile ${name}`, {
    stage: 'run',
    exitCode: EXIT.notFound,
    hint: near === undefined ? 'kts profile list shows what there is' : `did you mean ${near}?`,
  });
}
