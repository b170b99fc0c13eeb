/** Loads the TypeScript and JavaScript plugins in `plugin.path`. A module that fails is logged, and affects no other. */
import { dirname, join, resolve } from 'node:path';
import { isObject } from '../../../base/is-object.ts';
import { causeText } from '../../../base/logger.ts';
import type { Files } from '../../../runtime/runtime.ts';
import { BUILT_IN_PLUGINS } from './built-in.ts';
import { getList } from './config.ts';
import type { Plugin, PluginContext } from './plugin.ts';
import type { PluginEntry } from './plugin-entry.ts';
import { PluginRegistry } from './registry.ts';

const MODULE = /(?<!\.d|\.test|\.spec|\.config)\.m?[jt]s$/;
/** The module of a plugin that has its own folder. `index.js` would also match unrelated packages beside Java's plugins. */
const FOLDER_MODULES = ['plugin.ts', 'plugin.mts', 'plugin.js', 'plugin.mjs'];
const FACTORIES: Readonly<Record<Plugin['type'], string>> = {
  source: 'start',
  sink: 'start',
  converter: 'create',
  transformation: 'create',
  predicate: 'create',
};
const KEY_TYPES: readonly unknown[] = [
  'boolean',
  'string',
  'short',
  'int',
  'long',
  'double',
  'list',
  'class',
  'password',
];

function isFile(files: Files, path: string): boolean {
  try {
    return files.statSync(path)?.isDirectory === false;
  } catch {
    // A folder of Java's plugins may be unreadable.
    return false;
  }
}

function modulesIn(files: Files, path: string): string[] {
  if (!files.statSync(path)?.isDirectory) return MODULE.test(path) ? [path] : [];
  return files
    .listSync(path)
    .filter((name) => !name.startsWith('.'))
    .sort()
    .flatMap((name) => {
      const candidates = MODULE.test(name) ? [name] : FOLDER_MODULES.map((module) => join(name, module));
      return candidates.map((candidate) => join(path, candidate)).find((file) => isFile(files, file)) ?? [];
    });
}

function isConfigKey(key: unknown): boolean {
  if (!isObject(key) || typeof key.name !== 'string' || !KEY_TYPES.includes(key.type)) return false;
  return key.defaultValue === undefined || key.defaultValue === null || typeof key.defaultValue === 'string';
}

function toPlugin(value: unknown): Plugin {
  if (!isObject(value) || typeof value.className !== 'string' || value.className === '') {
    throw new Error('its default export must be a plugin with a className, or a list of them');
  }
  const { className, type, config } = value;
  const factory = Object.entries(FACTORIES).find(([name]) => name === type)?.[1];
  if (factory === undefined)
    throw new Error(`the type of ${className} must be one of ${Object.keys(FACTORIES).join(', ')}`);
  if (typeof value[factory] !== 'function') throw new Error(`${className} has no function ${factory}`);
  if (!Array.isArray(config) || !config.every(isConfigKey)) {
    throw new Error(
      `the config of ${className} must be a list of keys with a name, a type and, if any, a string as defaultValue`,
    );
  }
  return value as unknown as Plugin;
}

/** A module without a default export is a helper of other modules. */
async function importPlugins(path: string): Promise<Plugin[]> {
  const [
    { allowTypeScript, provideModule, syntaxErrorPlace },
    { importUserModule },
    { nodeFollowedFiles },
    { PLUGIN_API },
  ] = await Promise.all([
    import('../../../runtime/modules/provided-module.ts'),
    import('../../../runtime/modules/user-module.ts'),
    import('../../../runtime/files/followed-files.ts'),
    import('./api.ts'),
  ]);
  provideModule('kts/connect', PLUGIN_API);
  allowTypeScript(dirname(nodeFollowedFiles.realPath(path)));
  const exported = await importUserModule(path).catch((error: unknown) => {
    const place = syntaxErrorPlace(error, path);
    throw place === undefined ? error : new Error(`syntax error at ${place}: ${causeText(error)}`);
  });
  return exported === undefined ? [] : [exported].flat().map(toPlugin);
}

/** Jars, and directories that do not exist, are ignored, so that a Java worker's file works unchanged. */
export async function loadPlugins(
  pluginPath: string | undefined,
  { runtime, logger }: PluginContext,
): Promise<PluginRegistry> {
  const entries: PluginEntry[] = [];
  const broken: string[] = [];
  const fail = (path: string, error: unknown) => {
    broken.push(path);
    logger.error(`cannot load ${path} from plugin.path: ${causeText(error)}`);
  };
  const modules = getList({ path: pluginPath ?? '' }, 'path').flatMap((path) => {
    try {
      return path === '' ? [] : modulesIn(runtime.files, resolve(path));
    } catch (error) {
      fail(path, error);
      return [];
    }
  });
  for (const path of new Set(modules)) {
    try {
      for (const plugin of await importPlugins(path)) {
        const { className, type } = plugin;
        if ([...BUILT_IN_PLUGINS, ...entries].some((entry) => entry.className === className)) {
          throw new Error(`another plugin has the className ${className}`);
        }
        entries.push({ className, type, load: async () => plugin });
        logger.info(`Loaded the ${type} plugin ${className} from ${path}`);
      }
    } catch (error) {
      fail(path, error);
    }
  }
  return new PluginRegistry(entries, broken);
}
