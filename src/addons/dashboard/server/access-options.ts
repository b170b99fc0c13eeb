/** The options that decide who can reach the dashboard. They are plain data, so they can be posted to a thread. */

export interface OidcOptions {
  readonly issuer: string;
  readonly clientId: string;
  readonly clientSecret?: string | undefined;
  /** Separated by spaces (default: `openid profile email`). */
  readonly scopes?: string | undefined;
  /** The claim with the user's name (default: `preferred_username`, then `email`, then `sub`). */
  readonly nameClaim?: string | undefined;
  /** The claim whose values select roles (default: `groups`). Dots lead into nested objects. */
  readonly rolesClaim?: string | undefined;
  /** For each role, the values of the claim that grant it. The value `*` grants it to every user of the provider. */
  readonly roles: Readonly<Record<string, readonly string[]>>;
}

export interface AccessOptions {
  /** The address to listen on (default: 127.0.0.1). An address beyond loopback requires accounts or OIDC. */
  readonly host?: string | undefined;
  /** Requires signing in. The first account is `admin` with EFAK's password, which works only from loopback. */
  readonly hasAccounts?: boolean | undefined;
  /** The first password of `admin`, for a browser that is not on loopback. Implies `hasAccounts`. */
  readonly adminPassword?: string | undefined;
  /** An administrator whose password is set at every start. It needs `hasAccounts`, and replaces the first account. */
  readonly configuredAccount?: { readonly name: string; readonly password: string } | undefined;
  /** Logs a random first password for `admin` instead of using EFAK's. It needs `hasAccounts`. */
  readonly generatesPassword?: boolean | undefined;
  readonly oidc?: OidcOptions | undefined;
  /** Without accounts, the token that requests must present. By default one is generated if the dashboard needs protection. */
  readonly token?: string | undefined;
  /** The lifetime of a session (default: 12). */
  readonly sessionHours?: number | undefined;
  /** Serves HTTPS with this certificate chain and key, both as PEM text. */
  readonly tls?: { readonly cert: string; readonly key: string } | undefined;
  /** Further names that the `Host` header may have. `*` matches any text. */
  readonly allowedHosts?: readonly string[] | undefined;
  /** The IP addresses or CIDR ranges of the reverse proxies whose `X-Forwarded-For` header is believed. */
  readonly trustedProxies?: readonly string[] | undefined;
}

/** A secret that was copied from a file often ends with a line break, which no one can type into a password field. */
export function withoutLineBreak(secret: string | undefined): string | undefined {
  return secret?.replace(/\r?\n$|\r$/, '') || undefined;
}

/** Reads the options that are set by environment variables, as is usual in a container. */
export function accessOptionsFromEnvironment(env: NodeJS.ProcessEnv): AccessOptions {
  const list = (name: string) => env[name]?.match(/[^\s,]+/g) ?? undefined;
  return {
    adminPassword: withoutLineBreak(env['KTS_UI_ADMIN_PASSWORD']),
    token: withoutLineBreak(env['KTS_UI_TOKEN']),
    allowedHosts: list('KTS_UI_ALLOWED_HOSTS'),
    trustedProxies: list('KTS_UI_TRUSTED_PROXIES'),
  };
}
