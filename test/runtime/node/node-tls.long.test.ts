import { connect as connectTcp } from 'node:net';
import { Duplex } from 'node:stream';
import { connect as connectTls } from 'node:tls';
import { describe, expect, it, onTestFinished } from 'vitest';
import { nodeSockets } from '../../../src/runtime/node/node-sockets.ts';
import type { ClientTls, Connection, NetworkThreads, ServerTls } from '../../../src/runtime/runtime.ts';
import { certificate } from '../../support/certificates/certificates.ts';
import { socketPlaces } from '../../support/network-threads.ts';

const LOOPBACK = '127.0.0.1';
const authority = certificate('authority').cert;
const trusting = { ca: authority };

/** Starts a listener. `accepted` collects the server-side result of each handshake. */
async function listenWith(threads: NetworkThreads | undefined, tls: Partial<ServerTls> = {}) {
  const accepted: Promise<Connection>[] = [];
  const plain: Connection[] = [];
  const settings: ServerTls = { ...certificate('node'), ca: authority, clientAuth: 'none', ...tls };
  const listener = await nodeSockets.listen({ host: LOOPBACK, port: 0, tls: true, threads }, (connection) => {
    const secured = (connection.startTls as NonNullable<Connection['startTls']>)(settings);
    secured.catch(() => {});
    plain.push(connection);
    accepted.push(secured);
  });
  onTestFinished(async () => {
    await listener.close();
    for (const secured of accepted) await secured.then((connection) => connection.destroy()).catch(() => {});
  });
  const connect = async (client: ClientTls): Promise<Connection> => {
    const connection = await nodeSockets.connect({
      host: LOOPBACK,
      port: listener.port,
      timeoutMs: 30_000,
      tls: client,
    });
    onTestFinished(() => connection.destroy());
    return connection;
  };
  return { port: listener.port, accepted, plain, connect };
}

function received(connection: Connection, size: number): Promise<Buffer> {
  return new Promise((resolve) => {
    const chunks: Buffer[] = [];
    connection.onData((chunk) => {
      chunks.push(chunk);
      const all = Buffer.concat(chunks);
      if (all.length >= size) resolve(all);
    });
  });
}

describe.each(socketPlaces())('nodeSockets with TLS %s', (_place, threads) => {
  const listen = (tls?: Partial<ServerTls>) => listenWith(threads, tls);

  it('carries bytes both ways in order, including writes larger than one TLS record', async () => {
    const { connect, accepted } = await listen();
    const client = await connect(trusting);
    const server = (await accepted[0]) as Connection;
    expect([server.remoteAddress, server.remotePort]).toEqual([LOOPBACK, client.localPort]);
    const large = Buffer.alloc(700_000, 'abcdefg');
    const bytes = Buffer.concat([large, Buffer.from('small')]);
    for (const [from, to] of [
      [client, server],
      [server, client],
    ] as const) {
      const there = received(to, bytes.length);
      await Promise.all([
        new Promise<void>((resolve) => from.write(large, resolve)),
        new Promise<void>((resolve) => from.write(bytes.subarray(large.length), resolve)),
      ]);
      expect((await there).equals(bytes)).toBe(true);
    }
    expect(client.peerCertificate?.length).toBeGreaterThan(100);
    expect(server.peerCertificate).toBeUndefined();
  });

  it.each([undefined, 'TLS_AES_256_GCM_SHA384'])(
    'presents a certificate with a 1,024-bit key, with the cipher suites %s',
    async (ciphers) => {
      const { connect, accepted } = await listen({ ...certificate('short'), ...(ciphers && { ciphers }) });
      await connect({ rejectUnauthorized: false });
      expect((await accepted[0])?.isEncrypted).toBe(true);
    },
  );

  it("reports the problem with the server's certificate to the client", async () => {
    const codeWith = async (name: string, client: ClientTls) => {
      const { connect } = await listen(certificate(name));
      return connect(client).then(
        () => 'connected',
        (error: NodeJS.ErrnoException) => error.code,
      );
    };
    expect(await codeWith('expired', trusting)).toBe('CERT_HAS_EXPIRED');
    expect(await codeWith('elsewhere', trusting)).toBe('ERR_TLS_CERT_ALTNAME_INVALID');
    expect(await codeWith('elsewhere', { ...trusting, verifyHostName: false })).toBe('connected');
    expect(await codeWith('elsewhere', { ...trusting, servername: 'elsewhere.example' })).toBe('connected');
    expect(await codeWith('untrusted', trusting)).toBe('UNABLE_TO_GET_ISSUER_CERT_LOCALLY');
    expect(await codeWith('untrusted', { rejectUnauthorized: false })).toBe('connected');
  });

  it("exposes a client's certificate, and rejects untrusted clients", async () => {
    for (const clientAuth of ['required', 'requested'] as const) {
      const { connect, accepted } = await listen({ clientAuth });
      await connect({ ...trusting, ...certificate('client') });
      expect((await accepted[0])?.peerCertificate).toEqual(certificate('client').der);
      for (const maxVersion of ['TLSv1.2', 'TLSv1.3'] as const) {
        await connect({ ...trusting, ...certificate('untrusted'), maxVersion }).catch(() => {});
        await expect(accepted.at(-1)).rejects.toThrow(/is not trusted: UNABLE_TO_GET_ISSUER_CERT_LOCALLY/);
      }
    }
  });

  it('accepts a client without a certificate unless one is required', async () => {
    const requested = await listen({ clientAuth: 'requested' });
    await requested.connect(trusting);
    expect((await requested.accepted[0])?.peerCertificate).toBeUndefined();
    const required = await listen({ clientAuth: 'required' });
    await required.connect(trusting).catch(() => {});
    await expect(required.accepted[0]).rejects.toThrow(/presented no certificate/);
  });

  it.each([
    ['TLSv1.2', 'ERR_SSL_SSL/TLS_ALERT_HANDSHAKE_FAILURE'],
    ['TLSv1.3', 'ERR_SSL_TLSV13_ALERT_CERTIFICATE_REQUIRED'],
  ] as const)('sends a %s client the alert for a missing certificate', async (maxVersion, code) => {
    const { port } = await listen({ clientAuth: 'required' });
    const client = connectTls({ host: LOOPBACK, port, ca: authority, maxVersion });
    const rejection = new Promise((resolve) => client.once('error', resolve));
    expect(await rejection).toMatchObject({ code });
  });

  it.each([
    [{ maxVersion: 'TLSv1.2' }, 'untrusted', 'UNKNOWN_CA'],
    [{ ciphers: 'TLS_AES_128_GCM_SHA256' }, 'untrusted', 'UNKNOWN_CA'],
    [{ ciphers: 'TLS_AES_256_GCM_SHA384' }, 'expired', 'CERTIFICATE_EXPIRED'],
    [{ ciphers: 'TLS_CHACHA20_POLY1305_SHA256' }, 'untrusted', 'UNKNOWN_CA'],
  ] as const)('sends a client with %j and the %s certificate the alert %s', async (options, name, alert) => {
    for (const clientAuth of ['required', 'requested'] as const) {
      const { port } = await listen({ clientAuth });
      const client = connectTls({ host: LOOPBACK, port, ca: authority, ...certificate(name), ...options });
      client.write('a request');
      const error = await new Promise((resolve) => client.on('error', resolve).resume());
      expect(String(error)).toContain(`alert ${alert.toLowerCase().replace('_', ' ')}`);
      client.destroy();
    }
  });

  describe('with certificates that Java accepts', () => {
    const trust = (...names: string[]) => ({ ca: names.map((name) => certificate(name).cert), hasJavaAnchors: true });
    const outcome = (secured: Promise<unknown> | undefined) => secured?.then(() => 'accepted', String);

    it.each([
      ['outlived', trust('expired-root'), 'accepted'],
      ['outlived', { ...trust('expired-root'), hasJavaAnchors: false }, 'CERT_HAS_EXPIRED'],
      ['outlived-expired', trust('expired-root'), 'CERT_HAS_EXPIRED'],
      ['untrusted', trust('expired-root'), 'UNABLE_TO_GET_ISSUER_CERT_LOCALLY'],
      ['expired', trust('expired'), 'CERT_HAS_EXPIRED'],
      ['restricted', trust('legacy-root'), 'INVALID_PURPOSE'],
      ['restricted', trust('legacy-root', 'server-ca'), 'accepted'],
      ['rsa1024', trust('legacy-root'), 'key too weak'],
      ['rsa1024', { ...trust('legacy-root'), securityLevel: 1 }, 'accepted'],
      ['sha1', { ...trust('legacy-root'), securityLevel: 1 }, 'digest algorithm too weak'],
      ['sha1', { ...trust('legacy-root'), securityLevel: 0 }, 'accepted'],
    ])('checks the client certificate %s (case %#)', async (name, tls, expected) => {
      const { connect, accepted } = await listen({ clientAuth: 'required', ...tls });
      await connect({ ...trusting, ...certificate(name), securityLevel: 0 }).catch(() => {});
      expect(await outcome(accepted[0])).toContain(expected);
    });

    it.each(['sha1', 'rsa1024'])('presents the %s certificate at the default security level', async (name) => {
      const { connect } = await listen(certificate(name));
      expect(await outcome(connect({ ...trust('legacy-root'), securityLevel: 0 }))).toBe('accepted');
    });

    it('accepts a server under an expired root, whether or not the server sends the root', async () => {
      const { cert, key } = certificate('outlived');
      for (const chain of [cert, cert + certificate('expired-root').cert]) {
        const { connect } = await listen({ cert: chain, key: key as string, ...trust('expired-root') });
        expect(await outcome(connect(trust('expired-root')))).toBe('accepted');
      }
    });
  });

  it("sends an alert if the listener's own settings are invalid", async () => {
    const { connect, accepted } = await listen({ key: certificate('client').key as string });
    await expect(connect(trusting)).rejects.toThrow(/with the alert "internal error"/);
    await expect(accepted[0]).rejects.toThrow('key values mismatch');
  });

  it('ends the handshake if a client sends plaintext or disconnects', async () => {
    const { port, accepted } = await listen();
    const plain = await nodeSockets.connect({ host: LOOPBACK, port, timeoutMs: 30_000 });
    const response = received(plain, 7);
    plain.write(Buffer.from('000000170012000300000001', 'hex'));
    expect((await response)[0]).toBe(0x15);
    await expect(accepted[0]).rejects.toThrow();
    const leaving = await nodeSockets.connect({ host: LOOPBACK, port, timeoutMs: 30_000 });
    leaving.destroy();
    await expect.poll(() => accepted.length, { timeout: 30_000 }).toBe(2);
    await expect(accepted[1]).rejects.toThrow();
  });

  it('serves other clients while many are silent', async () => {
    const { port, accepted, plain, connect } = await listen();
    const open = () => nodeSockets.connect({ host: LOOPBACK, port, timeoutMs: 30_000 });
    const silent = await Promise.all(Array.from({ length: 20 }, open));
    await expect.poll(() => accepted.length, { timeout: 30_000 }).toBe(20);
    const client = await connect(trusting);
    const bytes = received((await accepted[20]) as Connection, 100_000);
    client.write(Buffer.alloc(100_000, 'abc'));
    expect((await bytes).length).toBe(100_000);
    const browser = await open();
    const response = received(browser, 7);
    browser.write(Buffer.from('GET / HTTP/1.1\r\n\r\n'));
    expect((await response)[0]).toBe(0x15);
    await expect(accepted[21]).rejects.toThrow('the client does not use TLS');
    // Half of them disconnect, and the listener closes the others.
    for (const [i, connection] of silent.entries()) (i % 2 === 0 ? connection : (plain[i] as Connection)).destroy();
    for (const secured of accepted.slice(0, 20)) await expect(secured).rejects.toMatchObject({ code: 'ECONNRESET' });
  });

  it('knows the address of a client that sends a request and resets the connection', async () => {
    const { port, accepted } = await listen();
    const socket = connectTcp({ host: LOOPBACK, port });
    const sent: Buffer[] = [];
    const held = new Duplex({
      read() {},
      write(bytes: Buffer, _encoding, done) {
        // The first flight is sent at once. The last is sent with the request, just before the reset.
        if (sent.push(bytes) === 1) socket.write(bytes);
        done();
      },
    });
    socket.on('data', (bytes) => held.push(bytes));
    const client = connectTls({ socket: held, ca: authority, servername: 'localhost' });
    client.write('a request', () => {
      socket.write(Buffer.concat(sent.slice(1)));
      socket.resetAndDestroy();
    });
    const request = new Promise<string>((resolve) => {
      socket.once('connect', async () => {
        await expect.poll(() => accepted.length, { timeout: 30_000 }).toBe(1);
        const server = (await accepted[0]) as Connection;
        server.onData((bytes) => resolve(`${bytes} from ${server.remoteAddress}`));
      });
    });
    expect(await request).toBe(`a request from ${LOOPBACK}`);
  });

  it.each(['with the end of the handshake', 'later'])(
    'closes a connection whose client sends a corrupt record %s',
    async (when) => {
      const { port, accepted } = await listen();
      const socket = connectTcp({ host: LOOPBACK, port });
      socket.on('error', () => {});
      const sent: Buffer[] = [];
      const held = new Duplex({
        read() {},
        write(bytes: Buffer, _encoding, done) {
          if (sent.push(bytes) === 1) socket.write(bytes);
          done();
        },
      });
      socket.on('data', (bytes) => held.push(bytes));
      const client = connectTls({ socket: held, ca: authority, servername: 'localhost' });
      client.on('error', () => {});
      await new Promise((resolve) => client.once('secureConnect', resolve));
      await expect.poll(() => sent.length, { timeout: 30_000 }).toBeGreaterThan(1);
      const broken = Buffer.concat([Buffer.from([0x17, 3, 3, 0, 40]), Buffer.alloc(40)]);
      socket.write(Buffer.concat([...sent.slice(1), ...(when === 'later' ? [] : [broken])]));
      const server = (await accepted[0]) as Connection;
      const closed = new Promise<void>((resolve) => server.onClose(() => resolve()));
      if (when === 'later') socket.write(broken);
      await closed;
      socket.destroy();
    },
  );
});
