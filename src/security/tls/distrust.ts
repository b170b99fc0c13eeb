/**
 * Whether a certificate is refused by those who trust certain authorities, found without a connection. Brokers have the
 * same trust as a rule: one that does not even trust itself is refused by all others.
 */
import type { X509Certificate } from 'node:crypto';
import { cryptoModule } from '../../runtime/builtin-modules.ts';
import { pemCertificates } from './key-store.ts';
import { isVersion1, subjectName } from './x509.ts';

export interface Trust {
  /** In PEM. */
  readonly authorities: readonly string[];
  /** When the certificates have to be valid; at any time where it is left out. */
  readonly nowMs?: number;
  /** Whether the certificate is shown by the end that connects as well. */
  readonly isAlsoOfClient?: boolean;
}

const FOR_SERVERS = '1.3.6.1.5.5.7.3.1';
const FOR_CLIENTS = '1.3.6.1.5.5.7.3.2';
const FOR_ANYTHING = '2.5.29.37.0';

/** A certificate without an extended key usage is good for all. */
export function purposeProblem({ keyUsage, raw }: X509Certificate, isAlsoOfClient: boolean): string | undefined {
  const lacks = (purpose: string) => keyUsage?.some((one) => one === purpose || one === FOR_ANYTHING) === false;
  if (lacks(FOR_SERVERS)) return `the extended key usage of ${subjectName(raw)} lacks serverAuth`;
  if (!isAlsoOfClient || !lacks(FOR_CLIENTS)) return undefined;
  return `the extended key usage of ${subjectName(raw)} lacks clientAuth, which ssl.client.auth asks of nodes too`;
}

const dayText = (date: Date): string => date.toISOString().slice(0, 10);

/** Such as `CN=node has expired on 2026-12-01`; undefined while the certificate is valid. */
export function timeProblem({ validFromDate, validToDate, raw }: X509Certificate, nowMs: number): string | undefined {
  if (validToDate.getTime() < nowMs) return `${subjectName(raw)} has expired on ${dayText(validToDate)}`;
  if (validFromDate.getTime() > nowMs) return `${subjectName(raw)} is not valid before ${dayText(validFromDate)}`;
  return undefined;
}

/** Without those that OpenSSL cannot read: in a trust store it passes over them, too. */
function readable(pem: string): X509Certificate[] {
  const { X509Certificate: Certificate } = cryptoModule();
  return pemCertificates(pem).flatMap((der) => {
    try {
      return [new Certificate(der)];
    } catch {
      return [];
    }
  });
}

/** Returns the reason, such as `CN=node has expired on 2026-12-01`; `chain` is in PEM, the own certificate first. */
export function distrust(chain: string, { authorities, nowMs, isAlsoOfClient = false }: Trust): string | undefined {
  const trusted = authorities.flatMap(readable);
  const [own, ...rest] = readable(chain) as [X509Certificate, ...X509Certificate[]];
  const isTrusted = (one: X509Certificate) =>
    trusted.some(({ fingerprint256 }) => fingerprint256 === one.fingerprint256);
  // As in Java, who is trusted by name is not asked for anything else.
  if (isTrusted(own)) return undefined;
  const unfit = purposeProblem(own, isAlsoOfClient);
  if (unfit !== undefined) return unfit;
  for (let last: X509Certificate | undefined = own; last !== undefined; ) {
    const current: X509Certificate = last;
    if (isTrusted(current)) return undefined;
    const problem = nowMs === undefined ? undefined : timeProblem(current, nowMs);
    if (problem !== undefined) return problem;
    // An authority of version 1 may be renewed with another serial number than its certificates name: Java passes over that.
    const isSignedBy = (one: X509Certificate) =>
      (current.checkIssued(one) || isVersion1(one.raw)) && current.verify(one.publicKey);
    if (trusted.some(isSignedBy)) return undefined;
    const at = rest.findIndex(isSignedBy);
    last = rest.splice(at, at < 0 ? 0 : 1)[0];
  }
  return `${subjectName(own.raw)} comes from an authority that is not in the trust store`;
}
