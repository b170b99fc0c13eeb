/** Checks the output of `kts certificates create` with Node's own TLS. */
import { X509Certificate } from 'node:crypto';
import fs from 'node:fs';
import type { AddressInfo } from 'node:net';
import os from 'node:os';
import path from 'node:path';
import process from 'node:process';
import tls from 'node:tls';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { parseProperties } from '../../../src/config/sources/properties.ts';
import { runTool } from '../../support/run-tool.ts';

let home: string;
let folder: string;

beforeAll(async () => {
  home = fs.mkdtempSync(path.join(os.tmpdir(), 'kts-certificates-'));
  folder = path.join(home, 'tls');
  const made = await runTool(['certificates', 'create', folder, '--host', 'localhost', 'box.example.com']);
  expect(made).toMatchObject({ exitCode: 0, stderr: '' });
  const files = ['authority/certificate.pem', 'localhost/server.properties', 'client/client.properties'];
  expect(made.stdout).toBe(files.map((file) => `${path.join(folder, file)}\n`).join(''));
});

afterAll(() => fs.rmSync(home, { recursive: true, force: true }));

const read = (file: string) => fs.readFileSync(path.join(folder, file));
const certificate = (name: string) => new X509Certificate(read(`${name}/certificate.pem`));
const propertiesOf = (file: string) => parseProperties(read(file));
/** The store that the properties name, with its password. */
function storeOf(file: string): { pfx: Buffer; passphrase: string } {
  const properties = propertiesOf(file);
  const pfx = fs.readFileSync(properties.get('ssl.keystore.location') ?? '');
  return { pfx, passphrase: properties.get('ssl.keystore.password') ?? '' };
}

/** The subject of the client's certificate, as seen by a server that requests one. */
async function nameSeenBy(server: tls.TlsOptions, client: tls.ConnectionOptions): Promise<string> {
  const seen = Promise.withResolvers<string>();
  const listening = tls.createServer({ ...server, requestCert: true, rejectUnauthorized: true }, (socket) => {
    const { CN, OU } = socket.getPeerCertificate().subject as { CN: string; OU?: string };
    seen.resolve(OU === undefined ? CN : `${CN} of ${OU}`);
    socket.end();
  });
  await new Promise<void>((resolve) => listening.listen(0, '127.0.0.1', resolve));
  const { port } = listening.address() as AddressInfo;
  const socket = tls.connect({ ...client, host: '127.0.0.1', port, servername: 'localhost' });
  socket.on('error', seen.reject).resume();
  try {
    return await seen.promise;
  } finally {
    socket.destroy();
    listening.close();
  }
}

describe('the files', () => {
  it('let a node and a client authenticate each other, from PKCS12 and from PEM', async () => {
    const ca = read('client/authority.pem');
    const node = { ...storeOf('localhost/server.properties'), ca };
    expect(await nameSeenBy(node, { ca, ...storeOf('client/client.properties') })).toBe('client');
    expect(await nameSeenBy(node, { ca, cert: read('client/certificate.pem'), key: read('client/key.pem') })).toBe(
      'client',
    );
    expect(await nameSeenBy(node, node)).toBe('localhost of nodes');
  });

  it('name all hosts of the node, and no other', () => {
    const node = certificate('localhost');
    expect(node.subjectAltName).toBe(
      'DNS:localhost, DNS:box.example.com, IP Address:127.0.0.1, IP Address:0:0:0:0:0:0:0:1',
    );
    expect(node.checkHost('box.example.com')).toBe('box.example.com');
    expect(node.checkHost('example.com')).toBeUndefined();
    expect(node.checkIssued(certificate('authority'))).toBe(true);
  });

  it.skipIf(process.platform === 'win32')('are readable only by their owner', () => {
    const all = fs.readdirSync(folder, { recursive: true, withFileTypes: true });
    const open = all.filter((entry) => fs.statSync(path.join(entry.parentPath, entry.name)).mode & 0o077);
    expect(all.length).toBeGreaterThan(15);
    expect(open).toEqual([]);
  });
});

describe('the command', () => {
  it('adds nodes and users to an existing CA, and prints no password', async () => {
    const authority = read('authority/certificate.pem');
    const words = ['certificates', 'create', folder, '--host', '::1', '--user', 'alice,bob', '--output', 'json'];
    const { stdout } = await runTool(words);
    expect(JSON.parse(stdout)).toMatchObject([
      { kind: 'authority', isNew: false },
      { kind: 'node', name: '::1', file: path.join(folder, '__1/server.properties') },
      { kind: 'user', name: 'alice' },
      { kind: 'user', name: 'bob' },
    ]);
    expect(read('authority/certificate.pem')).toEqual(authority);
    expect(certificate('bob').verify(certificate('authority').publicKey)).toBe(true);
    expect(stdout).not.toContain(propertiesOf('alice/client.properties').get('ssl.keystore.password'));
  });

  it('reissues a certificate and keeps the password and properties', async () => {
    const file = path.join(folder, 'localhost/server.properties');
    fs.appendFileSync(file, 'node.id=7\n');
    const [properties, serial] = [read('localhost/server.properties'), certificate('localhost').serialNumber];
    await runTool(['certificates', 'create', folder, '--host', 'localhost', '--days', '2']);
    expect(read('localhost/server.properties')).toEqual(properties);
    expect(certificate('localhost').serialNumber).not.toBe(serial);
    const left = certificate('localhost').validToDate.getTime() - Date.now();
    expect(Math.round(left / 3_600_000)).toBe(48);
    const ca = read('client/authority.pem');
    expect(
      await nameSeenBy(
        { ...storeOf('localhost/server.properties'), ca },
        { ca, ...storeOf('client/client.properties') },
      ),
    ).toBe('client');
  });

  it('describes the certificates of a node, and fails if there is a problem', async () => {
    const file = path.join(folder, 'localhost/server.properties');
    const shown = await runTool(['certificates', 'show', file]);
    expect(shown).toMatchObject({ exitCode: 0, stderr: '' });
    expect(shown.stdout).toMatch(/^CN=localhost,OU=nodes: a certificate with its key\n {2}for localhost, /);
    expect(shown.stdout).not.toContain(propertiesOf('localhost/server.properties').get('ssl.keystore.password'));
    const wrong = await runTool(['certificates', 'show', file, '--host', 'example.com']);
    expect(wrong).toMatchObject({
      exitCode: 1,
      stdout: expect.stringContaining('WRONG: it is not valid for example.com'),
    });
    const none = path.join(folder, 'none');
    expect(await runTool(['certificates', 'show', none])).toMatchObject({
      exitCode: 3,
      stderr: `kts: file not found: ${none}\n`,
    });
  });

  it.each([
    ['.', 'is a directory'],
    ['alice/key.pem', 'has no certificate'],
    ['alice/librdkafka.conf', 'has no certificate'],
  ])('explains the problem with %s', async (name, why) => {
    const file = path.join(folder, name);
    const { stderr, exitCode } = await runTool(['certificates', 'show', file]);
    expect([exitCode, stderr.split('\n')[0]]).toEqual([2, `kts: ${path.resolve(file)} ${why}`]);
  });

  it('reports missing arguments and conflicts', async () => {
    const said = async (...words: string[]) => {
      const { stderr, exitCode } = await runTool(['certificates', 'create', ...words]);
      return `${exitCode} ${stderr.split('\n')[0]}`;
    };
    expect(await said()).toBe('2 kts: missing directory');
    expect(await said(folder)).toBe(`2 kts: ${folder} already has a CA`);
    expect(await said(folder, '--user', 'localhost')).toBe(
      `4 kts: ${path.join(folder, 'localhost')} already belongs to a node`,
    );
    const other = path.join(home, 'other');
    await runTool(['certificates', 'create', other]);
    fs.copyFileSync(path.join(other, 'authority/key.pem'), path.join(folder, 'authority/key.pem'));
    expect(await said(folder, '--user', 'carol')).toBe(
      `4 kts: the CA in ${folder} cannot be used: the key does not match the certificate`,
    );
  });
});
