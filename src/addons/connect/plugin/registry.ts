/** Finds a plugin by its class name or, as Java's worker does, by a short name that only one plugin has. */
import { excerpt } from '../../../base/excerpt.ts';
import { nearestWord } from '../../../base/nearest.ts';
import { ConfigError } from '../../../config/config-error.ts';
import { BUILT_IN_PLUGINS } from './built-in.ts';
import type { Connector, Plugin } from './plugin.ts';
import type { PluginEntry } from './plugin-entry.ts';

export type PluginKind = 'connector' | 'converter' | 'transformation' | 'predicate';
export type PluginOf<Kind extends PluginKind> = Kind extends 'connector' ? Connector : Extract<Plugin, { type: Kind }>;

function kindOf({ type }: PluginEntry): PluginKind {
  return type === 'source' || type === 'sink' ? 'connector' : type;
}

function shortNames(className: string): string[] {
  const simple = className.slice(className.lastIndexOf('.') + 1);
  return [simple, simple.replace(/(?<=.)(?:Connector|Converter|Transformation|Predicate)$/, '')];
}

export class PluginRegistry {
  readonly entries: readonly PluginEntry[];
  readonly #brokenModules: readonly string[];

  /** `external` are the plugins from `plugin.path`, and `brokenModules` are its files that could not be loaded. */
  constructor(external: readonly PluginEntry[] = [], brokenModules: readonly string[] = []) {
    this.#brokenModules = brokenModules;
    this.entries = [...BUILT_IN_PLUGINS, ...external];
  }

  /** Returns undefined if no plugin has the name. Throws a ConfigError if several have. */
  find(name: string, kind?: PluginKind): PluginEntry | undefined {
    const wanted = name.trim();
    const entries = this.entries.filter((entry) => kind === undefined || kindOf(entry) === kind);
    const exact = entries.find(({ className, aliases }) => className === wanted || aliases?.includes(wanted));
    if (exact !== undefined) return exact;
    const matches = entries.filter(({ className }) => shortNames(className).includes(wanted));
    if (matches.length <= 1) return matches[0];
    throw new ConfigError(`${wanted} is ambiguous; use one of ${matches.map(({ className }) => className).join(', ')}`);
  }

  /** Rejects with a ConfigError that names the class and the way out if kts has no such plugin. */
  async load<Kind extends PluginKind>(name: string, kind: Kind): Promise<PluginOf<Kind>> {
    const entry = this.find(name, kind);
    if (entry !== undefined) return (await entry.load()) as PluginOf<Kind>;
    const known = this.entries.filter((other) => kindOf(other) === kind).map(({ className }) => className);
    const nearest = nearestWord(excerpt(name.trim(), 200), [...known, ...known.flatMap(shortNames)]);
    const suggestion = nearest === undefined ? '' : ` (the closest is ${nearest})`;
    const broken =
      this.#brokenModules.length === 0 ? '' : ` (the log says why ${this.#brokenModules.join(', ')} did not load)`;
    throw new ConfigError(
      `kts has no ${kind} '${excerpt(name, 200)}'${suggestion} and cannot load Java classes; run Java's Kafka Connect against the kts brokers, or add a TypeScript plugin to plugin.path${broken}`,
    );
  }
}
