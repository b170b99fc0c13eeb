/** Reads `key=value` properties from files and command-line arguments. */
import { EXIT } from '../../base/kts-error.ts';
import type { CommandContext } from '../command.ts';
import { CommandError } from '../command-error.ts';
import { readFailure, readLimited } from './text-file.ts';

/** Leaves room for a whole CA bundle in `ssl.truststore.certificates`. */
export const MAX_PROPERTIES_BYTES = 16 * 1024 * 1024;
/** Each unknown key costs a search for a similar name, and a warning. */
export const MAX_CONFIG_KEYS = 20_000;

/** As in Kafka's tools, an argument without `=` is a key with an empty value. */
export function parsePairs(words: readonly string[]): Map<string, string> {
  const pairs = new Map<string, string>();
  for (const word of words) {
    const equals = word.indexOf('=');
    if (equals < 0) pairs.set(word, '');
    else pairs.set(word.slice(0, equals), word.slice(equals + 1));
  }
  return pairs;
}

/** Reads a properties file, and warns about values that Java parses differently than the author probably intended. */
export async function readPropertiesFile(context: CommandContext, path: string): Promise<Map<string, string>> {
  const properties = await readProperties(context, path, MAX_CONFIG_KEYS);
  if (properties.size > MAX_CONFIG_KEYS) {
    const details = { stage: 'start', hint: 'check that this is the right file', exitCode: EXIT.usage } as const;
    throw new CommandError(`${path} has more than the limit of ${MAX_CONFIG_KEYS} keys`, details);
  }
  await warnAboutLiterals(context, path, properties);
  return properties;
}

export async function warnAboutLiterals(
  { mode, output }: CommandContext,
  path: string,
  properties: ReadonlyMap<string, string>,
): Promise<void> {
  const { literalValues } = await import('../../config/sources/literal-values.ts');
  const start = mode === 'default' ? 'kts:' : 'WARN';
  for (const line of literalValues(properties)) output.err(`${start} ${path}: ${line}\n`);
}

/** Like readPropertiesFile, but without the warnings. */
export async function readProperties(
  context: CommandContext,
  path: string,
  maxKeys?: number,
): Promise<Map<string, string>> {
  const { parseProperties } = await import('../../config/sources/properties.ts');
  let content: Buffer;
  try {
    content = readLimited(context, path, MAX_PROPERTIES_BYTES, 'start');
  } catch (error) {
    if (error instanceof CommandError) throw error;
    const { message, exitCode } = readFailure(path, error);
    throw new CommandError(message, {
      stage: 'start',
      strictText: path,
      exception: 'java.nio.file.NoSuchFileException',
      hint: 'pass a properties file with key=value lines',
      exitCode,
      cause: error,
    });
  }
  return parseProperties(content, maxKeys);
}
