/** Real TLS between a request server and clients, configured with Kafka's keys. */
import { describe, expect, it, onTestFinished } from 'vitest';
import { BrokerConfig } from '../../../src/config/broker-config.ts';
import { NetworkClient } from '../../../src/network/client/network-client.ts';
import { secureChannel } from '../../../src/network/client/secure-channel.ts';
import { RequestServer } from '../../../src/network/server/request-server.ts';
import { nodeRuntime } from '../../../src/runtime/node/node-runtime.ts';
import type { ClientTls, Connection } from '../../../src/runtime/runtime.ts';
import { ListenerSecurity } from '../../../src/server/listeners/listener-security.ts';
import { NODE } from '../../config/node-properties.ts';
import { listFrame, Recorder, testTable } from '../../network/server/server-harness.ts';
import { certificate, certificatePath, PASSWORD } from '../../support/certificates/certificates.ts';

const KEYS = {
  'ssl.keystore.location': certificatePath('keytool.p12'),
  'ssl.keystore.password': PASSWORD,
  'ssl.truststore.type': 'PEM',
  'ssl.truststore.location': certificatePath('authority.pem'),
  'ssl.client.auth': 'requested',
  'ssl.principal.mapping.rules': 'RULE:^CN=(.*?),.*$/$1/U,RULE:^(CN=node.*)$/$1/',
};

async function serve() {
  const logger = new Recorder();
  const principals: string[] = [];
  const server = new RequestServer({
    runtime: nodeRuntime,
    logger,
    socketRequestMaxBytes: 1024 * 1024,
    features: () => ({ supported: [], finalizedEpoch: -1, finalized: [] }),
    onBug: () => {},
  });
  const config = BrokerConfig.from(new Map([...NODE, ...Object.entries(KEYS)]));
  const security = new ListenerSecurity({ config, runtime: nodeRuntime, logger });
  const endpoint = { listener: 'SSL', securityProtocol: 'SSL', host: '127.0.0.1', port: 0 } as const;
  const table = testTable((context) => principals.push(context.principal.name));
  const { port } = await server.listen({ name: 'SSL', ...endpoint, table, ...security.optionsOf(endpoint) });
  onTestFinished(() => server.close(0));
  const ask = async (tls?: ClientTls): Promise<Buffer | 'closed'> => {
    const options = { host: '127.0.0.1', port, timeoutMs: 30_000, ...(tls === undefined ? {} : { tls }) };
    const connection = await nodeRuntime.sockets.connect(options);
    onTestFinished(() => connection.destroy());
    connection.write(listFrame(7));
    return answerOf(connection);
  };
  return { port, ask, principals, logger, server };
}

const answerOf = (connection: Connection): Promise<Buffer | 'closed'> =>
  new Promise((resolve) => {
    connection.onData(resolve);
    connection.onClose(() => resolve('closed'));
  });

describe('a listener with SSL', () => {
  it('identifies clients by certificate, and serves those without one as ANONYMOUS', async () => {
    const { ask, principals } = await serve();
    const ca = certificate('authority').cert;
    for (const tls of [{ ca }, { ca, ...certificate('client') }]) {
      expect(((await ask(tls)) as Buffer).readInt32BE(4)).toBe(7);
    }
    expect(principals).toEqual(['ANONYMOUS', 'ALICE']);
  });

  it.each(['TLSv1.2', 'TLSv1.3'] as const)('tells a %s client that its certificate was rejected', async (version) => {
    const { port } = await serve();
    const tls = { ca: certificate('authority').cert, ...certificate('untrusted'), maxVersion: version };
    const times = { connectTimeoutMs: 30_000, requestTimeoutMs: 30_000 };
    const client = new NetworkClient({
      runtime: nodeRuntime,
      security: secureChannel({ tls: () => tls }),
      clientId: 't',
      ...times,
    });
    await expect(client.connect({ host: '127.0.0.1', port })).rejects.toMatchObject({
      isRefused: true,
      reason: 'the client certificate is missing or was rejected (TLS alert unknown_ca)',
    });
  });

  it('rejects plaintext clients, untrusted clients, and subjects that no rule maps', async () => {
    const { port, ask, principals, logger, server } = await serve();
    const ca = certificate('authority').cert;
    const watching = await nodeRuntime.sockets.connect({ host: '127.0.0.1', port, timeoutMs: 30_000 });
    watching.destroy();
    expect(((await ask()) as Buffer)[0]).toBe(0x15);
    expect(await ask({ ca, ...certificate('untrusted') })).toBe('closed');
    expect(await ask({ ca, ...certificate('elsewhere') })).toBe('closed');
    expect(principals).toEqual([]);
    expect(logger.lines).toEqual([
      expect.stringContaining('on listener SSL (SSL handshake failed: the client does not use TLS)'),
      expect.stringContaining('certificate is not trusted: UNABLE_TO_GET_ISSUER_CERT_LOCALLY'),
      expect.stringMatching(
        /^WARN Closing connection .*: no rule of ssl.principal.mapping.rules applies to CN=elsewhere$/,
      ),
    ]);
    await expect.poll(() => server.connections.size, { timeout: 30_000 }).toBe(0);
  });
});
