/** Reads a certificate's purposes in the same way on every runtime. */
import type { X509Certificate } from 'node:crypto';

/**
 * Returns the OIDs of the extended key usage, or undefined if the certificate has none. Deno reports the names of the
 * basic key usage in that property instead, so there the extended key usage is unknown, and only the handshake checks it.
 */
export function extendedKeyUsage({ keyUsage }: X509Certificate): readonly string[] | undefined {
  return 'deno' in process.versions ? undefined : keyUsage;
}
