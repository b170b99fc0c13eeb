/**
 * `ssl.principal.mapping.rules` maps the subject of a client certificate to a user name. Kafka's grammar is
 * `RULE:pattern/replacement/`, optionally followed by `L` or `U` for lower or upper case, or `DEFAULT` for the
 * unchanged subject.
 */

import { javaRegex, wholeNameRegex } from '../../base/java/pattern.ts';
import { ConfigError, ILLEGAL_ARGUMENT } from '../../config/config-error.ts';

/** Returns the user name, or null if no rule applies, in which case the client is rejected. */
export type PrincipalMapping = (distinguishedName: string) => string | null;

const RULE = '(DEFAULT)|RULE:((?:\\\\.|[^\\\\/])*)/((?:\\\\.|[^\\\\/])*)/([LU]?).*?|(?:.*?)';

export function principalMapping(text: string): PrincipalMapping {
  const rules = [...text.trim().matchAll(new RegExp(`\\s*(${RULE})\\s*(?:,\\s*|$)`, 'g'))]
    .map(([, rule]) => rule as string)
    .filter((rule) => rule !== '')
    .map(parseRule);
  return (name) => {
    for (const rule of rules) {
      const user = rule(name);
      if (user !== null) return user;
    }
    return null;
  };
}

function parseRule(rule: string): PrincipalMapping {
  const [whole = '', isDefault, pattern, replacement, letters] = new RegExp(`^(?:${RULE})`).exec(rule) ?? [];
  if (whole.length < rule.length) {
    const message = `Invalid rule: \`${rule}\`, unmatched substring: \`${rule.slice(whole.length)}\``;
    throw new ConfigError(message, {
      exception: ILLEGAL_ARGUMENT,
      hint: 'ssl.principal.mapping.rules: use RULE:pattern/replacement/, for example RULE:^CN=(.*?),.*$/$1/,DEFAULT',
    });
  }
  if (isDefault !== undefined) return (name) => name;
  return replacing(pattern ?? '', replacement ?? '', letters ?? '');
}

function compiled(text: string): { pattern: RegExp; whole: RegExp } {
  try {
    return { pattern: javaRegex(text, 'g'), whole: wholeNameRegex(text) };
  } catch (cause) {
    throw new ConfigError(`ssl.principal.mapping.rules: ${(cause as Error).message}`, { exception: ILLEGAL_ARGUMENT });
  }
}

/** A rule applies only if its pattern matches the whole name. */
function replacing(regex: string, replacement: string, letters: string): PrincipalMapping {
  const { pattern, whole } = compiled(regex);
  return (name) => {
    if (!whole.test(name)) return null;
    const user = name.replace(pattern, (...found: unknown[]) => {
      const groups = found.slice(
        0,
        found.findIndex((part) => typeof part === 'number'),
      ) as (string | undefined)[];
      const last = found.at(-1);
      return withGroups(replacement, groups, typeof last === 'object' ? (last as NamedGroups) : {});
    });
    if (letters === 'L') return user.toLowerCase();
    return letters === 'U' ? user.toUpperCase() : user;
  };
}

type NamedGroups = Readonly<Record<string, string | undefined>>;

/**
 * Java's replacement syntax: `$1` and `${name}` are groups, and a backslash escapes the next character. An unknown
 * group number stays as text. An unknown group name is an error, because all clients would otherwise map to the same
 * user.
 */
function withGroups(replacement: string, groups: readonly (string | undefined)[], named: NamedGroups): string {
  const reference = /\\(.)|\$\{(\w*)\}|\$(\d+)/g;
  return replacement.replace(reference, (text, letter?: string, name?: string, digits?: string) => {
    if (letter !== undefined) return letter;
    if (name !== undefined) {
      if (Object.hasOwn(named, name)) return named[name] ?? '';
      throw new ConfigError(`ssl.principal.mapping.rules: the pattern has no group named ${name}`);
    }
    for (let size = (digits as string).length; size > 0; size--) {
      const index = Number((digits as string).slice(0, size));
      if (index < groups.length) return `${groups[index] ?? ''}${(digits as string).slice(size)}`;
    }
    return text;
  });
}
