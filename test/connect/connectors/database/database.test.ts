import { once } from 'node:events';
import net, { type AddressInfo } from 'node:net';
import { expect, it, onTestFinished } from 'vitest';
import { Database, type DatabaseOptions } from '../../../../src/connect/connectors/database/database.ts';
import { quoteLiteral, quoteName } from '../../../../src/connect/connectors/database/sql-text.ts';
import { RetriableError } from '../../../../src/connect/plugin/plugin.ts';
import { nodeRuntime } from '../../../../src/runtime/node/node-runtime.ts';

async function serverOptions(serve: (socket: net.Socket) => void): Promise<DatabaseOptions> {
  const server = net.createServer((socket) => serve(socket.on('error', () => {}).resume())).listen(0, '127.0.0.1');
  await once(server, 'listening');
  onTestFinished(() => void server.close());
  const { port } = server.address() as AddressInfo;
  return { host: '127.0.0.1', port, database: 'd', user: 'u', password: 'p', sslMode: 'disable', applicationName: 't' };
}

it('quotes names and literals, and rejects NUL', () => {
  expect(quoteName('a.b', 'c"; --')).toBe('"a.b"."c""; --"');
  expect(quoteLiteral("it's \\")).toBe("'it''s \\'");
  expect(() => quoteName('a\0')).toThrow('NUL');
});

it('reports a closed connection and a timeout as retriable', async () => {
  const closing = await serverOptions((socket) => socket.destroy());
  await expect(Database.connect(closing, nodeRuntime)).rejects.toThrow(RetriableError);
  const silent = await serverOptions(() => {});
  await expect(Database.connect({ ...silent, connectTimeoutMs: 1 }, nodeRuntime)).rejects.toThrow(RetriableError);
});

it('stops connecting when the signal aborts', async () => {
  const controller = new AbortController();
  const options = await serverOptions(() => controller.abort());
  await expect(Database.connect(options, nodeRuntime, controller.signal)).rejects.toThrow('PostgreSQL at 127.0.0.1');
});

it('does not fall back to plaintext when TLS is required', async () => {
  const options = await serverOptions((socket) => socket.once('data', () => socket.write('N')));
  const error = await Database.connect({ ...options, sslMode: 'require' }, nodeRuntime).catch((error) => error);
  expect(error.message).toContain('does not support SSL');
  expect(error).not.toBeInstanceOf(RetriableError);
  const missing = { ...options, sslMode: 'verify-ca', sslRootCert: 'missing.pem' } as const;
  await expect(Database.connect(missing, nodeRuntime)).rejects.toThrow("cannot read the TLS file 'missing.pem'");
});
