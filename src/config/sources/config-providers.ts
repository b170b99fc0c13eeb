/**
 * Resolves `${provider:[path:]key}` references through `config.providers` (KIP-297). kts implements Kafka's built-in
 * providers: environment variables, properties files, and directories with one file per value. A provider with another
 * class, or without a class, is an error only if a value refers to it.
 *
 * If a provider has no value for a reference, Kafka leaves the text unchanged and then uses `${env:DATA}` as a
 * directory name or password. kts fails with an error that names the reference.
 */
import { isAbsolute, join, normalize, sep } from 'node:path';
import { wholeNameRegex } from '../../base/java/pattern.ts';
import type { Files } from '../../runtime/runtime.ts';
import { ConfigError, invalidValue } from '../config-error.ts';
import type { Properties } from '../config-values.ts';
import { parseProperties } from './properties.ts';

export interface ProviderContext {
  readonly files: Pick<Files, 'readFileSync' | 'statSync'>;
  readonly env: Readonly<Record<string, string | undefined>>;
}

const PROVIDERS = 'config.providers';
const VARIABLE = /\$\{([^}]*?):(?:([^}]*?):)?([^}]*?)\}/g;

/** Returns the value of a key, or undefined if the provider has none. */
type Provider = (path: string, key: string) => string | undefined;
type Params = (name: string) => string | undefined;

const CLASSES: Readonly<Record<string, (params: Params, context: ProviderContext) => Provider>> = {
  'org.apache.kafka.common.config.provider.EnvVarConfigProvider': environmentProvider,
  'org.apache.kafka.common.config.provider.FileConfigProvider': fileProvider,
  'org.apache.kafka.common.config.provider.DirectoryConfigProvider': directoryProvider,
};

/** Replaces all references to declared providers. Returns the same map if no provider is declared. */
export function resolveProviders(given: Properties, context: ProviderContext): Properties {
  const names = given.get(PROVIDERS)?.trim() ?? '';
  if (names === '') return given;
  const providers = new Map(names.split(/\s*,\s*/).map((name) => [name, providerOf(name, given, context)]));
  const resolved = new Map(given);
  for (const [name, text] of given) {
    if (name.startsWith(PROVIDERS)) continue;
    resolved.set(
      name,
      text.replace(VARIABLE, (variable: string, provider: string, path: string | undefined, key: string) => {
        const find = providers.get(provider);
        // Without a provider of that name, the text may not be meant as a reference.
        if (find === undefined) return variable;
        const value = find(path ?? '', key);
        if (value !== undefined) return value;
        throw new ConfigError(`${name} refers to ${variable}, but the provider ${provider} has no such value`, {
          hint: 'define the value for the provider, or write it directly in the file',
        });
      }),
    );
  }
  return resolved;
}

function providerOf(name: string, given: Properties, context: ProviderContext): Provider {
  const prefix = `${PROVIDERS}.${name}`;
  const className = given.get(`${prefix}.class`)?.trim();
  if (className === undefined) return failingProvider(`${PROVIDERS} lists ${name}, but ${prefix}.class is missing`);
  const make = Object.hasOwn(CLASSES, className) ? CLASSES[className] : undefined;
  if (make !== undefined) return make((param) => given.get(`${prefix}.param.${param}`), context);
  return failingProvider(invalidValue(`${prefix}.class`, className, 'kts cannot load Java classes').message);
}

function failingProvider(message: string): Provider {
  return () => {
    throw new ConfigError(message, { hint: known() });
  };
}

function known(): string {
  return `one of ${Object.keys(CLASSES).join(', ')}`;
}

function environmentProvider(params: Params, { env }: ProviderContext): Provider {
  const pattern = params('allowlist.pattern') ?? '.*';
  let allowed: RegExp;
  try {
    allowed = wholeNameRegex(pattern);
  } catch (error) {
    throw new ConfigError(`allowlist.pattern is not a valid regex: ${pattern}`, { hint: (error as Error).message });
  }
  return (path, key) => {
    if (path !== '') throw new ConfigError(`Path is not supported for EnvVarConfigProvider, invalid value '${path}'`);
    return allowed.test(key) ? env[key] : undefined;
  };
}

function fileProvider(params: Params, { files }: ProviderContext): Provider {
  const isAllowed = allowedPaths(params, files);
  return (path, key) => {
    if (path === '' || !isAllowed(path)) return undefined;
    // Kafka reads provider files as UTF-8, unlike its own configuration files, which are ISO-8859-1.
    return parseProperties(read(files, path, `Could not read properties from file ${path}`)).get(key);
  };
}

function directoryProvider(params: Params, { files }: ProviderContext): Provider {
  const isAllowed = allowedPaths(params, files);
  return (path, key) => {
    const file = join(path, key);
    // The key must name a file directly in the directory, so that it cannot escape from it.
    if (path === '' || key !== file.slice(file.lastIndexOf(sep) + 1) || !isAllowed(path)) return undefined;
    const stat = files.statSync(file);
    if (stat === null || stat.isDirectory) return undefined;
    return read(files, file, `Could not read file ${file} for property ${key}`);
  };
}

function read(files: ProviderContext['files'], path: string, failure: string): string {
  try {
    return files.readFileSync(path).toString('utf8');
  } catch (error) {
    throw new ConfigError(failure, { hint: (error as Error).message });
  }
}

/** Returns a check for the provider's `allowed.paths`. If the parameter is not set, every path is allowed. */
function allowedPaths(params: Params, files: ProviderContext['files']): (path: string) => boolean {
  const given = params('allowed.paths') ?? '';
  if (given === '') return () => true;
  const roots = given.split(',').map((text) => {
    const root = normalize(text);
    if (!isAbsolute(root)) throw new ConfigError(`Path ${root} is not absolute`, { hint: 'see allowed.paths' });
    if (files.statSync(root) === null)
      throw new ConfigError(`Path ${root} does not exist`, { hint: 'see allowed.paths' });
    return root.endsWith(sep) ? root.slice(0, -1) : root;
  });
  return (path) => {
    const plain = normalize(path);
    return roots.some((root) => plain === root || plain.startsWith(`${root}${sep}`));
  };
}
