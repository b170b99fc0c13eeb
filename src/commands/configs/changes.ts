/**
 * Parses --add-config, --add-config-file and --delete-config like Kafka's tool: a value with commas is written in
 * brackets.
 */

import type { ConfigChanges } from '../../admin/configs/config-changes.ts';
import { expandUnits } from '../../base/config-units.ts';
import type { CommandContext } from '../../cli/command.ts';
import { usageError } from '../../cli/command-error.ts';
import { readPropertiesFile } from '../../cli/files/properties-file.ts';
import { readText } from '../../cli/files/text-file.ts';
import type { ParsedOptions } from '../../cli/parser/parsed-options.ts';
import { COMMA, NOT_IN_BRACKETS, redactPairs } from '../../cli/redact-secrets.ts';
import { HIDDEN } from '../../config/keys/secret-keys.ts';
import { parseProperties } from '../../config/sources/properties.ts';

const EQUALS = new RegExp(`\\s*=\\s*${NOT_IN_BRACKETS}`);

function pairsOf(text: string): string[] {
  const parts = text.split(COMMA);
  while (parts.length > 1 && parts.at(-1) === '') parts.pop();
  return parts;
}

/** Matches `SCRAM-SHA-256=[…]` up to the closing bracket that is followed by the next pair or the end of the text. */
const SCRAM = /(?:^|,)\s*(SCRAM-SHA-\d+)\s*=\s*\[((?:(?!\]\s*(?:$|,\s*[\w.-]+\s*=)).)*)\]\s*/gis;

/**
 * Parses --add-config and preserves brackets inside SCRAM passwords. Kafka's tool silently removes them, after which
 * the user cannot authenticate with the password that was typed.
 */
export function addedConfigs(text: string): Map<string, string> {
  const credentials = new Map<string, string>();
  const rest = text.replace(SCRAM, (_whole, mechanism: string, value: string) => {
    credentials.set(mechanism, value.trim());
    return '';
  });
  // Without a separating comma, the second credential would be read as part of the first password.
  const areJoined = [...credentials.values()].some((value) => /\]\W*SCRAM-SHA-\d+\s*=\s*\[/i.test(value));
  if (credentials.size === 0 || areJoined) return parsePairs(text);
  const others = rest.replace(/^\s*,/, '');
  return new Map([...(others.trim() === '' ? [] : parsePairs(others, text)), ...credentials]);
}

/** `whole` is the complete option value, which is checked for secrets before any of it is quoted in an error. */
function parsePairs(text: string, whole = text): Map<string, string> {
  const pairs = pairsOf(text).map((pair) => pair.split(EQUALS));
  const wrong = pairs.find((pair) => pair.length !== 2);
  if (wrong !== undefined) {
    throw usageError(
      `--add-config expects key=value pairs, but got '${redactPairs(whole) === whole ? wrong.join('=') : HIDDEN}'`,
      'for example --add-config retention.ms=60000,cleanup.policy=[compact,delete]',
      'Invalid entity config: all configs to be added must be in the format "key=val" or  "key=[val1,val2]" to group values which contain commas.',
    );
  }
  return new Map(pairs.map(([key = '', value = '']) => [key.trim(), value.replace(/[[\]]/g, '').trim()]));
}

async function readConfigFile(context: CommandContext, path: string): Promise<Map<string, string>> {
  const isStandardInput = path === '-' && context.mode === 'default';
  return isStandardInput ? parseProperties(await readText(context, path)) : readPropertiesFile(context, path);
}

export async function changesOf(context: CommandContext, options: ParsedOptions): Promise<ConfigChanges> {
  const file = options.value('add-config-file');
  const set = file === undefined ? new Map<string, string>() : await readConfigFile(context, file);
  const text = options.value('add-config');
  if (text !== undefined) for (const [key, value] of addedConfigs(text)) set.set(key, value);
  for (const key of set.keys()) {
    if (/^[$\w.-]*$/.test(key)) continue;
    throw usageError(
      `invalid config name '${key}'`,
      "a name may contain letters, digits, '.', '_', '-' and '$'",
      `Invalid character found for config key: ${key}`,
    );
  }
  const removed = options.values('delete-config').flatMap((list) => list.split(',').filter((word) => word !== ''));
  if (context.mode === 'default' && set.size + removed.length === 0) {
    throw usageError('no configs to change', 'pass --add-config KEY=VALUE or --delete-config KEY');
  }
  return { set: context.mode === 'default' ? expandUnits(set) : set, removed: removed.map((word) => word.trim()) };
}
