/** Translates the Java cipher suite names in `ssl.cipher.suites` to OpenSSL's. */

/**
 * `TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256` becomes `ECDHE-RSA-AES128-GCM-SHA256`. TLS 1.3 suites have the same name in
 * both.
 */
export function opensslCipher(name: string): string {
  const found = /^(?:TLS|SSL)_(\w+?)_WITH_(\w+)$/.exec(name);
  if (found === null) return name;
  const exchange = found[1] === 'RSA' ? '' : `${found[1]?.replaceAll('_', '-')}-`;
  const cipher = (found[2] as string)
    .replace('3DES_EDE_CBC', 'DES-CBC3')
    .replace(/^CHACHA20_POLY1305_SHA256$/, 'CHACHA20-POLY1305')
    .replace(/^(AES|ARIA|CAMELLIA)_(\d+)_(?:CBC_)?/, '$1$2-')
    .replaceAll('_', '-');
  return `${exchange}${cipher}`;
}
