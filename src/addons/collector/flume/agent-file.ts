/** Reads the keys of one agent from a Flume agent file, and substitutes the variables in their values. */
import { isUtf8 } from 'node:buffer';
import { ConfigError } from '../../../config/config-error.ts';
import { parseProperties } from '../../../config/sources/properties.ts';

export interface Variables {
  readonly env: Readonly<Record<string, string | undefined>>;
  /** Java's system properties, from `-D` options. */
  readonly systemProperties: ReadonlyMap<string, string>;
}

/** `${env:NAME}`, `${sys:name}` or `${NAME}`, each with an optional `:-default`. A second `$` escapes it. */
const VARIABLE = /(\$?)\$\{(?:(env|sys):)?([^{}:]+)(?::-([^{}]*))?\}/g;

/** A variable without a value stays as it is, because the shell of an exec source may know it. */
function substitute(value: string, { env, systemProperties }: Variables): string {
  const fromEnv = (name: string) => (Object.hasOwn(env, name) ? env[name] : undefined);
  const resolvesEnv = systemProperties.get('propertiesImplementation')?.endsWith('EnvVarResolverProperties') === true;
  return value.replace(VARIABLE, (whole, escaped: string, scope: string | undefined, name: string, otherwise) => {
    if (escaped !== '') return whole.slice(1);
    const isEnv = scope === 'env' || (scope === undefined && resolvesEnv);
    return (isEnv ? fromEnv(name) : systemProperties.get(name)) ?? otherwise ?? whole;
  });
}

/** Returns the names of the agents that a file defines. */
function agentNames(properties: ReadonlyMap<string, string>): string[] {
  const names = [...properties.keys()].map((key) => /^([^.\s]+)\.(?:sources|channels|sinks)$/.exec(key)?.[1]);
  return [...new Set(names.filter((name) => name !== undefined))];
}

/** Flume reads the file as ISO-8859-1, which garbles UTF-8 values. kts does so only if the file is not UTF-8. */
export function readAgentFile(bytes: Buffer, agent: string, variables: Variables): Map<string, string> {
  const properties = parseProperties(isUtf8(bytes) && !bytes.includes(0) ? bytes.toString() : bytes);
  const names = agentNames(properties);
  if (!names.includes(agent)) {
    throw new ConfigError(`the file does not define the agent '${agent}'`, {
      hint: names.length === 0 ? `it needs the key ${agent}.sources` : `use --name ${names.join(' or --name ')}`,
    });
  }
  const own = [...properties].filter(([key]) => key.startsWith(`${agent}.`));
  return new Map(own.map(([key, value]) => [key, substitute(value, variables).trim()]));
}
