// Runs the parts of the installed package that load a library, with the versions that the installer chose.
import assert from 'node:assert/strict';
import { execFile, spawn } from 'node:child_process';
import { once } from 'node:events';
import fs from 'node:fs';
import http from 'node:http';
import net from 'node:net';
import process from 'node:process';
import { promisify } from 'node:util';
import { startCluster } from 'kts/testing';

const KTS = 'node_modules/kts/bin/kts.js';
const IMPORT = /\b(?:from|import\(?)"([@#a-z][\w@/.-]*)"/g;

await using cluster = await startCluster({ topics: ['people'], schemaRegistry: true });
const broker = ['--bootstrap-server', cluster.bootstrapServers];
const children = [];
process.on('exit', () => {
  for (const child of children) child.kill('SIGKILL');
});

const kts = async (...args) => (await promisify(execFile)(process.execPath, [KTS, ...args])).stdout;

/** Starts a command that keeps running, and returns the first match of `pattern` in its output. */
function start(args, pattern, input = '') {
  const child = spawn(process.execPath, [KTS, ...args, ...broker]);
  children.push(child);
  child.stdin.write(input);
  let output = '';
  return new Promise((resolve, reject) => {
    const read = (bytes) => {
      output += bytes;
      const match = pattern.exec(output);
      if (match !== null) resolve(match[0]);
    };
    child.stdout.on('data', read);
    child.stderr.on('data', read);
    child.on('close', (code) => reject(new Error(`kts ${args[0]} exited with ${code}:\n${output}`)));
  });
}

const serve = (...args) => start([...args, '--port', '0'], /http:\/\/(?:localhost|127\.0\.0\.1):\d+(?=\D)/);

async function listen(server) {
  await once(server.listen(0, '127.0.0.1').unref(), 'listening');
  return server.address().port;
}

async function send(method, url, body, headers) {
  const options = { method, body: JSON.stringify(body), headers: { 'content-type': 'application/json', ...headers } };
  return (await fetch(url, options)).text();
}

/** Also covers the libraries that need a terminal or another service, such as ora, nodemailer and aws4fetch. */
async function importEveryLibrary() {
  const code = fs.globSync('node_modules/kts/dist/**/*.js').map((file) => fs.readFileSync(file, 'utf8'));
  const names = new Set(code.flatMap((text) => [...text.matchAll(IMPORT)].map(([, name]) => name)));
  assert.ok(names.has('ora') && names.has('#packages/pg'), `found only ${[...names]}`);
  // The imports must be resolved from within the package. kts loads cli-table3 with `require`.
  const probe = 'node_modules/kts/probe.js';
  fs.writeFileSync(probe, [...names, 'cli-table3'].map((name) => `import '${name}';\n`).join(''));
  await import(`./${probe}`);
  fs.rmSync(probe);
}

async function createCertificates() {
  await kts('certificates', 'create', 'tls', '--host', 'localhost');
  assert.ok(fs.statSync('tls/localhost/keystore.p12').size > 0);
  await using secured = await startCluster({ tls: true });
  assert.match(secured.clientSettings().kts.tls.ca, /BEGIN CERTIFICATE/);
}

async function convertFiles() {
  fs.writeFileSync('people.csv', 'id,name\n1,Ada\n');
  await kts('import', '--topic', 'people', 'people.csv', ...broker);
  await kts('export', 'people', '--file', 'people.parquet', ...broker);
  assert.match(fs.readFileSync('people.parquet', 'latin1'), /^PAR1.*PAR1$/s);
  fs.writeFileSync('cluster.yaml', 'version: 1\ntopics:\n  - name: orders\n    partitions: 2\n');
  assert.match(await kts('apply', 'cluster.yaml', '--dry-run', ...broker), /orders/);
}

async function compareSchemas() {
  const registry = ['--schema-registry', cluster.schemaRegistryUrl];
  const schema = (fields) => `syntax = "proto3"; message Person { int32 id = 1; ${fields} }`;
  fs.writeFileSync('old.proto', schema(''));
  fs.writeFileSync('new.proto', schema('string name = 2;'));
  await kts('schemas', 'register', 'person', 'old.proto', ...registry);
  assert.match(await kts('schemas', 'diff', 'person', 'new.proto', ...registry), /\+.*string name/);
}

async function describeDashboard() {
  const url = await serve('ui');
  const { paths } = await (await fetch(`${url}/api/openapi.json`)).json();
  assert.ok('/session' in paths);
}

async function startSignIn() {
  const provider = http.createServer((_, response) => {
    response.setHeader('content-type', 'application/json');
    response.end(JSON.stringify({ issuer, authorization_endpoint: `${issuer}/authorize` }));
  });
  const issuer = `http://127.0.0.1:${await listen(provider)}`;
  fs.writeFileSync('oidc.properties', `issuer=${issuer}\nclient.id=kts\nrole.admin=admins\n`);
  const url = await serve('ui', '--oidc-config', 'oidc.properties');
  assert.match(await send('POST', `${url}/api/sign-in/sso/start`, {}, { origin: url }), /authorize\?.*code_challenge=/);
}

/** Each server rejects the connection in its own protocol, so only a working driver can report the message. */
async function connectToDatabases() {
  const url = await serve('connect');
  const databases = [
    {
      name: 'postgresql.PostgresConnector',
      rejection: 'E\0\0\0\x21SFATAL\0C28000\0Mtest server.\0\0',
      settings: { 'database.dbname': 'shop', 'database.sslmode': 'disable' },
    },
    { name: 'mysql.MySqlConnector', rejection: '\x0f\0\0\0\xff\x6a\x04test server.', settings: {} },
  ];
  for (const { name, rejection, settings } of databases) {
    const server = net.createServer((socket) => socket.resume().end(rejection, 'latin1'));
    const config = {
      name: 'shop',
      'connector.class': `io.debezium.connector.${name}`,
      'database.hostname': '127.0.0.1',
      'database.port': String(await listen(server)),
      'database.user': 'kts',
      'topic.prefix': 'shop',
      ...settings,
    };
    const result = await send('PUT', `${url}/connector-plugins/${config['connector.class']}/config/validate`, config);
    assert.ok(result.includes('test server.'), result.match(/"errors":\["[^\]]*/g)?.join('\n') ?? result);
  }
}

async function initializeMcp() {
  const params = { protocolVersion: '2025-06-18', capabilities: {}, clientInfo: { name: 'check', version: '1' } };
  const request = { jsonrpc: '2.0', id: 1, method: 'initialize', params };
  assert.match(await start(['mcp'], /^\{.*\n/m, `${JSON.stringify(request)}\n`), /"serverInfo"/);
}

const parts = [
  importEveryLibrary,
  createCertificates,
  convertFiles,
  compareSchemas,
  describeDashboard,
  startSignIn,
  connectToDatabases,
  initializeMcp,
];
const results = await Promise.allSettled(parts.map((part) => part()));
for (const child of children) child.kill('SIGKILL');
for (const [index, { status, reason }] of results.entries()) {
  if (status === 'fulfilled') continue;
  console.error(`${parts[index].name} failed:`, reason);
  process.exitCode = 1;
}
