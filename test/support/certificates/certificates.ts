/** The certificates and stores of this folder, which make.sh has made. */
import { X509Certificate } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';

/** The password of the stores. */
export const PASSWORD = 'changeit';

export const certificatePath = (file: string): string => join(import.meta.dirname, file);

/** The authorities have no keys: they have signed what is here and sign nothing more. Nobody shows the one behind them. */
const WITHOUT_KEY = [
  'authority',
  'stranger',
  'renewed',
  'intermediate',
  'behind',
  'expired-root',
  'server-ca',
  'legacy-root',
];

export function certificate(name: string): { readonly cert: string; readonly key?: string; readonly der: Buffer } {
  const cert = readFileSync(certificatePath(`${name}.pem`), 'utf8');
  const der = new X509Certificate(cert).raw;
  return WITHOUT_KEY.includes(name)
    ? { cert, der }
    : { cert, key: readFileSync(certificatePath(`${name}.key`), 'utf8'), der };
}
