/** Sends plain-text e-mail over SMTP. The library is loaded on first use. */

export interface MailServer {
  readonly host: string;
  readonly port: number;
  /** `starttls` fails instead of falling back to an unencrypted connection. */
  readonly security: 'starttls' | 'tls' | 'none';
  readonly username: string;
  readonly password: string;
}

export interface Mail {
  readonly from: string;
  readonly to: readonly string[];
  readonly subject: string;
  readonly text: string;
}

export interface RejectedRecipient {
  /** One of the addresses in `to`. */
  readonly address: string;
  readonly status: number | undefined;
}

interface Rejections {
  readonly rejectedErrors?: readonly { readonly recipient?: string; readonly responseCode?: number }[];
}

/** The library reports a recipient with its domain in lower case, and may convert the domain to or from Punycode. */
function normalized(address: string): string {
  return address.replace(/(?<=@)[^@]*$/, (domain) => URL.parse(`http://${domain}`)?.hostname ?? domain).toLowerCase();
}

function rejectedOf({ rejectedErrors = [] }: Rejections, to: readonly string[]): RejectedRecipient[] {
  return rejectedErrors.map(({ recipient = '', responseCode }) => ({
    address: to.find((address) => normalized(address) === normalized(recipient)) ?? recipient,
    status: responseCode,
  }));
}

/**
 * Resolves to the recipients that the server rejected, even if it rejected all. An error has the SMTP status in
 * `responseCode`, if any.
 */
export async function sendMail(server: MailServer, mail: Mail, timeoutMs: number): Promise<RejectedRecipient[]> {
  const { createTransport } = await import('nodemailer');
  const { host, port, security, username, password } = server;
  const transport = createTransport({
    host,
    port,
    secure: security === 'tls',
    requireTLS: security === 'starttls',
    ignoreTLS: security === 'none',
    ...(username === '' ? {} : { auth: { user: username, pass: password } }),
    dnsTimeout: timeoutMs,
    connectionTimeout: timeoutMs,
    greetingTimeout: timeoutMs,
    socketTimeout: timeoutMs,
  });
  try {
    return rejectedOf((await transport.sendMail({ ...mail, to: [...mail.to] })) as Rejections, mail.to);
  } catch (error) {
    const { command, rejectedErrors } = error as Rejections & { command?: string };
    if (command !== 'RCPT TO' || !rejectedErrors?.length) throw error;
    return rejectedOf({ rejectedErrors }, mail.to);
  } finally {
    transport.close();
  }
}
