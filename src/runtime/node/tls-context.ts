/** Builds OpenSSL contexts from TlsOptions. OpenSSL verifies every chain; this file only decides what it is given to trust. */

import { X509Certificate } from 'node:crypto';
import { DEFAULT_CIPHERS, type SecureContextOptions } from 'node:tls';
import { tryOr } from '../../base/try-or.ts';
import { extendedKeyUsage } from '../net/extended-key-usage.ts';
import type { TlsOptions } from '../runtime.ts';

const mutable = (texts: string | readonly string[] | undefined): string | string[] | undefined =>
  typeof texts === 'object' ? [...texts] : texts;

/** Keeps what `build` makes of each TlsOptions object, and builds it again when one of its root certificates expires. */
export function cachedContexts<Options extends TlsOptions, Context>(
  build: (options: SecureContextOptions, tls: Options) => Context,
): (tls: Options) => Context {
  const cache = new WeakMap<Options, { readonly context: Context; readonly validUntilMs: number }>();
  return (tls) => {
    const nowMs = Date.now();
    const cached = cache.get(tls);
    if (cached !== undefined && nowMs < cached.validUntilMs) return cached.context;
    const { cert, key, ca, passphrase, ciphers, minVersion, maxVersion } = tls;
    const anchors = tls.hasJavaAnchors ? [ca ?? []].flat().map((pem) => javaAnchor(pem, nowMs)) : [];
    const trusted = anchors.length > 0 ? anchors.flatMap(({ pems }) => pems) : mutable(ca);
    const all = { cert: mutable(cert), key: mutable(key), ca: trusted, passphrase, ciphers, minVersion, maxVersion };
    const given = Object.fromEntries(Object.entries(all).filter(([, value]) => value !== undefined));
    // As in Java, a certificate in the trust store is trusted without its issuer.
    const options = { ...given, allowPartialTrustChain: true };
    const context = atSecurityLevel(options, tls.securityLevel, (final) => build(final, tls));
    cache.set(tls, { context, validUntilMs: Math.min(...anchors.map(({ validUntilMs }) => validUntilMs)) });
    return context;
  };
}

/** Without an explicit level, OpenSSL's default is lowered only to load our own RSA key of 1,024 bits, which Java accepts. */
function atSecurityLevel<T>(
  options: SecureContextOptions,
  level: number | undefined,
  build: (options: SecureContextOptions) => T,
): T {
  if (level !== undefined) return build(withSecurityLevel(options, level));
  try {
    return build(options);
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== 'ERR_SSL_EE_KEY_TOO_SMALL') throw error;
    return build(withSecurityLevel(options, 1));
  }
}

function withSecurityLevel(options: SecureContextOptions, level: number): SecureContextOptions {
  const ciphers = options.ciphers ?? DEFAULT_CIPHERS;
  const isOnlyTls13 = ciphers.split(':').every((name) => name.startsWith('TLS_'));
  if (!isOnlyTls13) return { ...options, ciphers: `${ciphers}:@SECLEVEL=${level}` };
  // The level is part of the TLS 1.2 cipher list, which must name a suite even if only TLS 1.3 is enabled.
  return { ...options, ciphers: `${ciphers}:ECDHE-RSA-AES256-GCM-SHA384:@SECLEVEL=${level}`, minVersion: 'TLSv1.3' };
}

interface Anchor {
  readonly pems: readonly string[];
  readonly validUntilMs: number;
}

/** OpenSSL's auxiliary trust data in DER: trusted for serverAuth and clientAuth. */
const TRUSTED_FOR_BOTH_SIDES = Buffer.from('3016301406082b0601050507030106082b06010505070302', 'hex');

/**
 * Java checks neither the expiry nor the extended key usage of a trust anchor. OpenSSL checks both, but never an anchor's own
 * signature. So an expired root is handed to OpenSSL with a later expiry, and a CA with an extended key usage is marked as
 * explicitly trusted. The certificates below the anchor are verified as usual.
 */
function javaAnchor(pem: string, nowMs: number): Anchor {
  const certificate = parseCertificate(pem);
  if (certificate === undefined) return { pems: [pem], validUntilMs: Number.POSITIVE_INFINITY };
  const isRoot = certificate.subject === certificate.issuer;
  // The context is rebuilt a second early, because OpenSSL compares whole seconds.
  const expiresMs = isRoot ? certificate.validToDate.getTime() - 1000 : Number.POSITIVE_INFINITY;
  const hasExpired = expiresMs <= nowMs;
  const validUntilMs = hasExpired ? Number.POSITIVE_INFINITY : expiresMs;
  const isRestricted = certificate.ca && extendedKeyUsage(certificate) !== undefined;
  if (!hasExpired && !isRestricted) return { pems: [pem], validUntilMs };
  const der = hasExpired ? withoutExpiry(certificate) : certificate.raw;
  const body = Buffer.concat([der, TRUSTED_FOR_BOTH_SIDES])
    .toString('base64')
    .replace(/.{64}(?=.)/g, '$&\n');
  const trusted = `-----BEGIN TRUSTED CERTIFICATE-----\n${body}\n-----END TRUSTED CERTIFICATE-----\n`;
  // The original stays, so that a peer that presents this very certificate is reported as expired and not as unknown.
  return { pems: hasExpired ? [trusted, pem] : [trusted], validUntilMs };
}

/** OpenSSL skips trust store entries that it cannot parse. */
function parseCertificate(pem: string): X509Certificate | undefined {
  return tryOr(() => new X509Certificate(pem), undefined);
}

/** Overwrites `notAfter` with the latest time of the same encoding, so that no DER length changes. */
function withoutExpiry({ raw, validToDate }: X509Certificate): Buffer {
  const der = Buffer.from(raw);
  const time = validToDate.toISOString().replace(/[-:T]|\.\d+/g, '');
  const utcTime = der.indexOf(`\x17\x0d${time.slice(2)}`, 0, 'latin1');
  const generalizedTime = der.indexOf(`\x18\x0f${time}`, 0, 'latin1');
  if (utcTime >= 0) der.write('491231235959Z', utcTime + 2, 'latin1');
  else if (generalizedTime >= 0) der.write('99991231235959Z', generalizedTime + 2, 'latin1');
  return der;
}
