/** Decides which schemas are the same. As in Confluent's registry, the GUID is a hash of everything that counts. */
import { createHash } from 'node:crypto';
import { getOrCreate } from '../../../base/maps.ts';
import { mergeMetadata, sortedEntries } from '../../../schemas/metadata.ts';
import type { RegistrySchema } from '../../../schemas/registry-api.ts';
import { mergeRuleSets, rulesOf } from '../../../schemas/rules.ts';

const guids = new WeakMap<RegistrySchema, string>();

export function guidOf(source: RegistrySchema): string {
  return getOrCreate(guids, source, () => computeGuid(source, hashedRules));
}

/** Returns every GUID under which records may name a schema. Earlier releases of kts hashed the JSON text of the rules. */
export function guidsOf(source: RegistrySchema): string[] {
  return source.ruleSet === undefined ? [guidOf(source)] : [guidOf(source), computeGuid(source, JSON.stringify)];
}

/** Confluent hashes the values of the fields, without names or separators. */
function hashedRules(ruleSet: unknown): string {
  const rules = rulesOf(ruleSet).map((rule) => [
    [rule.name, rule.doc, rule.kind, rule.mode, rule.type, rule.tags, sortedEntries(rule.params ?? {})],
    [rule.expr, rule.onSuccess, rule.onFailure, rule.disabled ? '\x01' : ''],
  ]);
  return [rules.flat(4), mergeRuleSets(ruleSet)?.enableAt].flat().join('');
}

function computeGuid(source: RegistrySchema, rulesText: (ruleSet: unknown) => string): string {
  const { schema, references = [], metadata, ruleSet } = source;
  const hash = createHash('md5').update(schema);
  for (const { name, subject, version } of references) {
    const bytes = Buffer.alloc(4);
    bytes.writeInt32BE(version);
    hash.update(name).update(subject).update(bytes);
  }
  if (metadata !== undefined) {
    const { tags = {}, properties = {}, sensitive = [] } = metadata;
    hash.update(`\x01${[sortedEntries(tags), sortedEntries(properties), sensitive].flat(3).join('')}`);
  }
  if (ruleSet !== undefined) hash.update(`\x01${rulesText(ruleSet)}`);
  return hash.digest('hex').replace(/^(.{8})(.{4})(.{4})(.{4})/, '$1-$2-$3-$4-');
}

/** Compares the contents, because different schemas can share a GUID: it hashes their parts without separators. */
export function isSameSchema(a: RegistrySchema, b: RegistrySchema): boolean {
  const attachments = ({ references = [], metadata, ruleSet }: RegistrySchema): string =>
    JSON.stringify([
      references.map((to) => [to.name, to.subject, to.version]),
      mergeMetadata(metadata),
      mergeRuleSets(ruleSet),
    ]);
  return a.schemaType === b.schemaType && a.schema === b.schema && attachments(a) === attachments(b);
}
