/** A PEM entry. Parsing tolerates text around entries, header lines within them, and missing line breaks. */

export interface PemEntry {
  readonly label: string;
  readonly der: Buffer;
  /**
   * The original text if it has encryption headers; otherwise reformatted with the line breaks that OpenSSL requires.
   */
  readonly pem: string;
}

/** Returns every entry whose label ends with `label`, so `PRIVATE KEY` also finds `ENCRYPTED PRIVATE KEY`. */
export function pemEntries(text: string, label: string): PemEntry[] {
  const entry = /-----BEGIN ([A-Z0-9 ]+)-----((?:(?!-----).)*)-----END \1-----/gs;
  return [...text.matchAll(entry)]
    .filter(([, name]) => name?.endsWith(label))
    .map(([whole, name, body]) => pemEntry(whole, name as string, body as string));
}

function pemEntry(whole: string, label: string, body: string): PemEntry {
  const withoutHeaders = body.replace(/^.*:.*$/gm, '');
  const der = Buffer.from(withoutHeaders, 'base64');
  return { label, der, pem: withoutHeaders === body ? toPem(label, der) : whole };
}

export function toPem(label: string, der: Uint8Array): string {
  const lines =
    Buffer.from(der)
      .toString('base64')
      .match(/.{1,64}/g) ?? [];
  return `-----BEGIN ${label}-----\n${lines.join('\n')}\n-----END ${label}-----\n`;
}
