/**
 * `sasl.kerberos.principal.to.local.rules` maps a Kerberos principal to a user name. A rule is `DEFAULT`, or
 * `RULE:[components:format](filter)s/pattern/replacement/g/L`, in which everything after the brackets is optional. As in
 * Kafka, the first rule that applies decides: if it fails, the principal is rejected and later rules are not tried.
 */

import { BoundedMap, getOrCreate } from '../../base/maps.ts';
import { tryOr } from '../../base/try-or.ts';
import { ConfigError, ILLEGAL_ARGUMENT } from '../../config/config-error.ts';
import { rewriteRegex, rewriter } from '../../config/regex-rewrite.ts';
import { runWithTimeLimit } from '../../runtime/scheduling/time-limit.ts';
import type { KerberosNameMapper } from './kerberos-settings.ts';

export const PRINCIPAL_RULES = 'sasl.kerberos.principal.to.local.rules';

const RULE = /^RULE:\[(\d+):([^\]]*)\](?:\(([^)]*)\))?(?:s\/([^/]*)\/([^/]*)\/(g)?)?\/?([LU])?$/;
/** Escapes are excluded, because `a\/b@REALM` has one component and must not be mapped like `a/b@REALM`. */
const PRINCIPAL = /^([^/@\\]*)(?:\/([^/@\\]*))?@([^/@\\]*)$/;
const MAX_PRINCIPAL_LENGTH = 1024;
const MAX_CACHED_NAMES = 4096;
const TIME_LIMIT_MS = 250;

/** `parts` holds the realm and then the components. Returns undefined if the rule does not apply, and throws if it fails. */
type Rule = (parts: readonly string[], defaultRealm: string) => string | undefined;

function invalid(rule: string, advice: string): ConfigError {
  return new ConfigError(`Invalid rule: ${rule}`, {
    exception: ILLEGAL_ARGUMENT,
    hint: `${PRINCIPAL_RULES}: ${advice}`,
  });
}

function formatted(format: string, parts: readonly string[]): string {
  return format.replace(/\$(\d*)/g, (reference, digits: string) => {
    const part = parts[Number.parseInt(digits, 10)];
    if (part === undefined) throw new RangeError(`the principal has no component ${reference}`);
    return part;
  });
}

function parseRule(text: string): Rule {
  if (text === 'DEFAULT') return ([realm, name], defaultRealm) => (realm === defaultRealm ? name : undefined);
  const [, count, format, filterText, patternText, replacement = '', flag, letterCase] = RULE.exec(text) ?? [];
  if (format === undefined) {
    throw invalid(text, 'separate rules with commas, as in RULE:[1:$1@$0](.*@EXAMPLE.COM)s/@.*//,DEFAULT');
  }
  let filter: RegExp | undefined;
  let rewrite = (name: string) => name;
  try {
    if (filterText !== undefined) filter = rewriteRegex(filterText).whole;
    if (patternText !== undefined) rewrite = rewriter(rewriteRegex(patternText), replacement, flag ? 'all' : 'first');
  } catch (error) {
    throw invalid(text, (error as Error).message);
  }
  return (parts) => {
    if (parts.length - 1 !== Number(count)) return undefined;
    const base = formatted(format, parts);
    if (filter?.test(base) === false) return undefined;
    const name = rewrite(base);
    // Java chooses between σ and ς by other word boundaries, so the name might be another user's.
    if (letterCase === 'L' && name.includes('Σ')) throw new RangeError('Σ has two lower-case forms');
    if (letterCase === 'L') return name.toLowerCase();
    return letterCase === 'U' ? name.toUpperCase() : name;
  };
}

function userName(rules: readonly Rule[], principal: string, defaultRealm: string): string | null {
  const [, first, second, realm] = PRINCIPAL.exec(principal) ?? [];
  if (realm === undefined) return null;
  const parts = [realm, first, second].filter((part) => part !== undefined);
  for (const rule of rules) {
    const name = tryOr(() => rule(parts, defaultRealm), null);
    if (name !== undefined) return name === null || /[/@]/.test(name) ? null : name;
  }
  return null;
}

/** Throws a ConfigError for an invalid rule. */
export function principalRules(
  texts: readonly string[],
  limited: typeof runWithTimeLimit = runWithTimeLimit,
): KerberosNameMapper {
  const rules = texts.map(parseRule);
  const cache = new BoundedMap<string, { readonly name: string | null }>(MAX_CACHED_NAMES);
  return (principal, defaultRealm) => {
    if (principal.length > MAX_PRINCIPAL_LENGTH) return null;
    const attempt = () => limited(() => ({ name: userName(rules, principal, defaultRealm) }), TIME_LIMIT_MS);
    // One timeout may be a stall of the machine. After two, the name is rejected and does not block the node again.
    return getOrCreate(cache, `${defaultRealm}\0${principal}`, () => attempt() ?? attempt() ?? { name: null }).name;
  };
}
