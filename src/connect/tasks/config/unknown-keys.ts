/**
 * Finds the keys that a built-in connector, transform or predicate does not read. A mistyped key silently selects the
 * default, such as capturing every table, so validation rejects it. Other keys are common in real configs, and harmless.
 */
import { excerpt } from '../../../base/excerpt.ts';
import { nearestWord } from '../../../base/nearest.ts';
import { BUILT_IN_PLUGINS } from '../../plugin/built-in.ts';
import { getList } from '../../plugin/config.ts';
import type { ConfigProblem, Properties } from '../../plugin/plugin.ts';
import type { PluginKind, PluginRegistry } from '../../plugin/registry.ts';
import type { KeyGroups } from './connector-keys.ts';
import { predicateUse, transformUses } from './plugin-uses.ts';

export interface UnknownKey extends ConfigProblem {
  readonly isTypo: boolean;
}

/** With more edits, real keys resemble each other, such as `database.username` and `database.hostname`. */
const MAX_TYPO_EDITS = 2;
/** Keys that are read or rejected without being declared. */
const UNDECLARED: readonly RegExp[] = [
  /^(?:producer|consumer|admin)\.override\./,
  /^(?:(?:key|value|header)\.converter|topic\.creation|hibernate)\./,
  /^(?:snapshot\.select\.statement\.overrides|column\.mask)\./,
  /^transforms\..+\.(?:delete\.handling\.mode|drop\.tombstones)$/,
  /\.plugin\.version$|^task\.class$/,
];
/** These resemble a connector's key, but belong to the worker or to an early version of Debezium. */
const LOOKALIKES = ['offset.storage.topic', 'slot.drop_on_stop'];

function isBuiltIn(plugins: PluginRegistry, className: string | undefined, kind: PluginKind): boolean {
  try {
    const entry = plugins.find(className ?? '', kind);
    return entry !== undefined && BUILT_IN_PLUGINS.includes(entry);
  } catch {
    // The check of the plugin reports an ambiguous name.
    return false;
  }
}

/** `groups` has the declared keys of the worker, the connector and the plugins that `config` names. */
export function unknownKeys(plugins: PluginRegistry, config: Properties, groups: KeyGroups): UnknownKey[] {
  if (!isBuiltIn(plugins, config['connector.class'], 'connector')) return [];
  const declared = new Map(Object.values(groups).flatMap((keys) => keys.map((key) => [key.name, key] as const)));
  const uses = [...transformUses(config), ...getList(config, 'predicates').map((alias) => predicateUse(config, alias))];
  const useOf = (key: string) => uses.find(({ prefix }) => key.startsWith(prefix));
  const prefixOf = (key: string): string => useOf(key)?.prefix ?? '';
  return Object.keys(config).flatMap((key) => {
    if (declared.has(key) || UNDECLARED.some((pattern) => pattern.test(key))) return [];
    const prefix = prefixOf(key);
    const kind = prefix.startsWith('transforms.') ? 'transformation' : 'predicate';
    if (prefix !== '' && !isBuiltIn(plugins, useOf(key)?.className, kind)) return [];
    const candidates = [...declared.keys()].filter((name) => prefixOf(name) === prefix);
    const nearest = nearestWord(
      key.slice(prefix.length).toLowerCase().replace(/[_-]/g, '.'),
      candidates.map((name) => name.slice(prefix.length)),
      MAX_TYPO_EDITS,
    );
    const meant = nearest === undefined || LOOKALIKES.includes(key) ? undefined : declared.get(prefix + nearest);
    // A key beside the one that it resembles changes nothing, but a mistyped password key would not be masked.
    const isTypo = meant !== undefined && (config[meant.name] === undefined || meant.type === 'password');
    const shown = excerpt(key, 200);
    const message = isTypo
      ? `Unknown configuration ${shown}; did you mean ${meant.name}?`
      : `Unknown configuration ${shown} has no effect`;
    return { key, message, isTypo };
  });
}
