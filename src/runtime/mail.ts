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

/** Resolves to the recipients that the server rejected. An error has the SMTP status in `responseCode`, if any. */
export async function sendMail(server: MailServer, mail: Mail, timeoutMs: number): Promise<string[]> {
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
    const { rejected } = await transport.sendMail({ ...mail, to: [...mail.to] });
    return rejected.map(String);
  } finally {
    transport.close();
  }
}
