/**
 * The data contract of a version: its metadata and its rules. A new version inherits each part that its request leaves
 * out from the latest version, and the config adds its defaults and overrides.
 */
import { mergeMetadata } from '../../schemas/metadata.ts';
import type { RegistrySchema, SchemaMetadata, SubjectConfig } from '../../schemas/registry-api.ts';
import { mergeRuleSets } from '../../schemas/rules.ts';
import type { StoredVersion } from './store/records.ts';

export type Contract = Pick<RegistrySchema, 'metadata' | 'ruleSet'>;

/** The metadata property in which Confluent's registry records the number of a version. */
const VERSION_PROPERTY = 'confluent:version';

const versionIn = (metadata: SchemaMetadata | undefined) => metadata?.properties?.[VERSION_PROPERTY];

export function addsToContracts(config: SubjectConfig): boolean {
  return Boolean(config.defaultMetadata || config.overrideMetadata || config.defaultRuleSet || config.overrideRuleSet);
}

export function inheritedContract(request: Contract, latest: Contract | undefined, config: SubjectConfig): Contract {
  return {
    metadata: mergeMetadata(config.defaultMetadata, request.metadata ?? latest?.metadata, config.overrideMetadata),
    ruleSet: mergeRuleSets(config.defaultRuleSet, request.ruleSet ?? latest?.ruleSet, config.overrideRuleSet),
  };
}

/** Records the version number if the request has named it, and replaces an inherited one. */
export function withVersion(metadata: SchemaMetadata | undefined, version: number, isNamed: boolean) {
  if (!isNamed && versionIn(metadata) === undefined) return metadata;
  return mergeMetadata(metadata, { properties: { [VERSION_PROPERTY]: String(version) } });
}

/** Whether `stored` has the contract. Its recorded version number counts only if the request names one. */
export function hasContract(stored: StoredVersion, wanted: Contract, request: Contract): boolean {
  const named = versionIn(request.metadata);
  if (named !== undefined && named !== (versionIn(stored.metadata) ?? String(stored.version))) return false;
  const isVersioned = (versionIn(stored.metadata) ?? versionIn(wanted.metadata)) !== undefined;
  const textOf = ({ metadata, ruleSet }: Contract): string =>
    JSON.stringify([mergeMetadata(isVersioned ? withVersion(metadata, 0, true) : metadata), mergeRuleSets(ruleSet)]);
  return textOf(stored) === textOf(wanted);
}
