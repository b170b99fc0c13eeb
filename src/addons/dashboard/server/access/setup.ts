/** Checks the access options and opens the accounts. An unsafe combination stops the start. */

import { createPrivateKey, X509Certificate } from 'node:crypto';
import { isLoopbackHost } from '../../../../base/ip-address.ts';
import { EXIT, KtsError } from '../../../../base/kts-error.ts';
import type { Runtime } from '../../../../runtime/runtime.ts';
import type { AccessOptions } from '../access-options.ts';
import type { StorageOptions } from '../storage.ts';
import { type AccessStore, openAccessStore } from './access-store.ts';
import { setUpAdministrator } from './administrator.ts';
import { Authenticator, INITIAL_ACCOUNT, INITIAL_PASSWORD } from './authenticator.ts';
import { checkNewPassword } from './passwords.ts';
import { isValidProxy } from './trusted-proxies.ts';

const DEFAULT_SESSION_HOURS = 12;
const MAX_SESSION_HOURS = 8_760;
const MIN_TOKEN_LENGTH = 16;

interface SetupOptions extends AccessOptions, StorageOptions {
  readonly runtime: Runtime;
  readonly publicUrl?: string | undefined;
}

type Log = (line: string) => void;

function invalid(message: string, hint: string): KtsError {
  return new KtsError(message, { hint, exitCode: EXIT.usage });
}

function hasAccounts(options: AccessOptions): boolean {
  return options.hasAccounts === true || options.adminPassword !== undefined;
}

export function requiresSignIn(options: AccessOptions): boolean {
  return hasAccounts(options) || options.oidc !== undefined;
}

function checkCertificate({ cert, key }: NonNullable<AccessOptions['tls']>): void {
  const parsed = <T>(part: string, parse: () => T): T => {
    try {
      return parse();
    } catch {
      throw invalid(`the dashboard's TLS ${part} is invalid`, 'give it in PEM format, without a password');
    }
  };
  const certificate = parsed('certificate', () => new X509Certificate(cert));
  if (certificate.checkPrivateKey(parsed('key', () => createPrivateKey(key)))) return;
  throw invalid("the dashboard's TLS key does not match its certificate", "the server's certificate must come first");
}

export function checkAccessOptions(options: SetupOptions): void {
  const {
    host = '127.0.0.1',
    sessionHours,
    oidc,
    tls,
    adminPassword,
    allowedHosts = [],
    trustedProxies = [],
  } = options;
  if (host.trim() === '') throw invalid('the address to listen on is empty', 'use 0.0.0.0 for all interfaces');
  if (!requiresSignIn(options)) {
    const hint = 'add --accounts or --oidc-config';
    if (!isLoopbackHost(host)) throw invalid(`the dashboard cannot listen on ${host} without accounts`, hint);
    if (sessionHours !== undefined) throw invalid('--session-hours has no effect without accounts', hint);
  } else if (options.token !== undefined) {
    throw invalid(
      'KTS_UI_TOKEN cannot be combined with accounts or OIDC',
      'create a token with kts ui-access add-token',
    );
  }
  if (options.token !== undefined && options.token.length < MIN_TOKEN_LENGTH) {
    throw invalid(`KTS_UI_TOKEN is shorter than ${MIN_TOKEN_LENGTH} characters`, 'try openssl rand -hex 24');
  }
  if (adminPassword !== undefined && options.configuredAccount !== undefined) {
    const problem = "KTS_UI_ADMIN_PASSWORD cannot be combined with the replaced console's password variable";
    throw invalid(problem, 'remove one of them');
  }
  if (sessionHours !== undefined && !(sessionHours >= 1 && sessionHours <= MAX_SESSION_HOURS)) {
    throw invalid(`invalid --session-hours ${sessionHours}`, `use a number from 1 to ${MAX_SESSION_HOURS}`);
  }
  if (adminPassword !== undefined) checkNewPassword(adminPassword, 'KTS_UI_ADMIN_PASSWORD');
  const proxy = trustedProxies.find((text) => !isValidProxy(text));
  if (proxy !== undefined)
    throw invalid(`invalid trusted proxy '${proxy}'`, 'give an IP address or a range such as 10.0.0.0/8');
  const name = allowedHosts.find((pattern) => !/^[\w.*-]+$/.test(pattern));
  if (name !== undefined) throw invalid(`invalid allowed host '${name}'`, 'give a host name without a port');
  if (tls !== undefined) checkCertificate(tls);
  if (oidc === undefined) return;
  const issuer = URL.parse(oidc.issuer);
  if (issuer?.protocol !== 'https:' && !(issuer?.protocol === 'http:' && isLoopbackHost(issuer.hostname))) {
    throw invalid('the OIDC issuer must be an HTTPS URL', 'HTTP is allowed only on loopback');
  }
}

function openStore(options: SetupOptions, log: Log): AccessStore {
  try {
    return openAccessStore(options.runtime, options.dataFile);
  } catch (error) {
    // Falling back to memory would bring back the initial password.
    if (!options.isDataFileOptional || requiresSignIn(options) || !(error instanceof KtsError)) throw error;
    log(`${error.message}; the audit log will not be saved`);
    return openAccessStore(options.runtime);
  }
}

function logNotices({ accounts }: AccessStore, options: SetupOptions, log: Log): void {
  const { host = '127.0.0.1', tls, publicUrl, oidc, dataFile } = options;
  const command = (action: string) => `kts ui-access ${action}${dataFile ? ` --data-file ${dataFile}` : ''}`;
  if (!requiresSignIn(options) && accounts.list().length > 0) {
    log('the saved accounts are not in effect; to require signing in, use --accounts or KTS_UI_ADMIN_PASSWORD');
  }
  if (hasAccounts(options) && oidc === undefined && !accounts.hasAdministrator()) {
    log(`no account can manage access; to add one, run: ${command('add-account NAME --role admin')}`);
  }
  if (hasAccounts(options) && accounts.find(INITIAL_ACCOUNT)?.passwordState === 'initial') {
    const reset = command(`reset-password ${INITIAL_ACCOUNT}`);
    if (publicUrl === undefined && !options.trustedProxies?.length) {
      log(
        `sign in from this machine as ${INITIAL_ACCOUNT} with the password ${INITIAL_PASSWORD}, and choose a new one`,
      );
    }
    log(`to get a first password that works from other machines and through a proxy, run: ${reset}`);
  }
  if (!isLoopbackHost(host) && tls === undefined && !publicUrl?.startsWith('https:')) {
    log('passwords and sessions cross the network unencrypted; use --tls-cert and --tls-key, or an HTTPS proxy');
  }
  for (const role of Object.keys(oidc?.roles ?? {})) {
    if (accounts.roles([role]).length === 0)
      log(`role '${role}' of the OIDC settings does not exist and grants nothing`);
  }
}

/** The options must have passed `checkAccessOptions`. */
export async function setUpAccess(
  options: SetupOptions,
  linkToken: string | undefined,
  log: Log,
): Promise<Authenticator> {
  const { runtime, sessionHours = DEFAULT_SESSION_HOURS } = options;
  const oidc = options.oidc && new (await import('./oidc.ts')).Oidc(runtime, options.oidc);
  const store = openStore(options, log);
  try {
    if (hasAccounts(options)) await setUpAdministrator(store, options, runtime.random, log);
    logNotices(store, options, log);
  } catch (error) {
    store.close();
    throw error;
  }
  const sessionMs = sessionHours * 3_600_000;
  return new Authenticator(runtime, store, { hasAccounts: hasAccounts(options), oidc, linkToken, sessionMs });
}
