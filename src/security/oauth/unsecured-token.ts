/**
 * Unsigned tokens for development. Kafka's clients build them from login module options such as
 * `unsecuredLoginStringClaim_sub="alice"`. Brokers accept them only if configured to.
 */
import { ConfigError } from '../../config/config-error.ts';
import type { Clock } from '../../runtime/runtime.ts';
import type { BearerToken } from './token-login.ts';

const OPTION = /^unsecuredLogin(String|Number|List)Claim_(.+)$/;
const EXTENSION = 'unsecuredLoginExtension_';
const DEFAULT_LIFETIME = '3600';

export function unsecuredToken(options: ReadonlyMap<string, string>, clock: Clock): BearerToken {
  const now = clock.nowMs() / 1000;
  const lifetime = Number(options.get('unsecuredLoginLifetimeSeconds') ?? DEFAULT_LIFETIME);
  const claims: Record<string, unknown> = { exp: now + lifetime, iat: now };
  const extensions: Record<string, string> = {};
  for (const [name, text] of options) {
    const [, kind, claim] = OPTION.exec(name) ?? [];
    if (claim !== undefined) claims[checked(claim)] = claimValue(kind as string, text);
    else if (name.startsWith(EXTENSION)) extensions[name.slice(EXTENSION.length)] = text;
  }
  const principal = options.get('unsecuredLoginPrincipalClaimName')?.trim() || 'sub';
  if (typeof claims[principal] !== 'string' || claims[principal] === '') {
    throw new ConfigError(`the JAAS configuration for OAUTHBEARER names no user`, {
      hint: `add unsecuredLoginStringClaim_${principal}="…", or set sasl.oauthbearer.token.endpoint.url with sasl.login.callback.handler.class`,
    });
  }
  return { value: `${part({ alg: 'none' })}.${part(claims)}.`, extensions };
}

function checked(claim: string): string {
  if (claim !== 'iat' && claim !== 'exp') return claim;
  throw new ConfigError(`Cannot explicitly set the '${claim}' claim`);
}

/** The first character of a list is its delimiter. */
function claimValue(kind: string, text: string): unknown {
  if (kind === 'String') return text;
  if (kind === 'Number') return Number(text);
  return text.length <= 1 ? [] : text.slice(1).split(text.charAt(0));
}

function part(content: object): string {
  return Buffer.from(JSON.stringify(content)).toString('base64url');
}
