/**
 * Records the responses of Apache Kafka with its StandardAuthorizer, for all request files or the named ones. Starts
 * its own node. Needs java, and mvn on the first run.
 *
 * node test/broker/permissions/record.ts [records|topics|groups|transactions|cluster|tokens|new-groups]...
 */
import { spawn, spawnSync } from 'node:child_process';
import fs from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import process from 'node:process';
import { kafkaJars } from '../../e2e/cluster/support/nodes.ts';
import { freePort } from '../../support/free-port.ts';
import { UserConnections } from './connections.ts';
import { PERMISSIONS_PROPERTIES, USERS_LISTENER } from './properties.ts';
import { CASES } from './requests/all.ts';
import { prepareBroker, runCase } from './run-cases.ts';

const CLUSTER_ID = 'MkU3OEVBNTcwNTJENDM2Qg';
const LOG4J = path.resolve(import.meta.dirname, '../../e2e/conformance/kafka/log4j2.yaml');

const root = fs.mkdtempSync(path.join(tmpdir(), 'kafka-permissions-'));
const file = path.join(root, 'server.properties');
const [users, own, controller] = [await freePort(), await freePort(), await freePort()];
const properties: Readonly<Record<string, string>> = {
  ...PERMISSIONS_PROPERTIES,
  'process.roles': 'broker,controller',
  'node.id': '1',
  'log.dirs': path.join(root, 'data'),
  listeners: `${USERS_LISTENER}://127.0.0.1:${users},OWN://127.0.0.1:${own},CONTROLLER://127.0.0.1:${controller}`,
  'listener.security.protocol.map': `${USERS_LISTENER}:SASL_PLAINTEXT,OWN:PLAINTEXT,CONTROLLER:PLAINTEXT`,
  'inter.broker.listener.name': 'OWN',
  'controller.listener.names': 'CONTROLLER',
  'controller.quorum.bootstrap.servers': `127.0.0.1:${controller}`,
};
fs.writeFileSync(
  file,
  Object.entries(properties)
    .map(([key, value]) => `${key}=${value}\n`)
    .join(''),
);

const java = ['-Xmx512M', '-XX:+UseSerialGC', `-Dlog4j2.configurationFile=${LOG4J}`, '-cp', `${kafkaJars()}/*`];
const format = ['kafka.tools.StorageTool', 'format', '--standalone', '-t', CLUSTER_ID, '-c', file];
const formatted = spawnSync('java', [...java, ...format], { stdio: ['ignore', 'inherit', 'inherit'] });
if (formatted.status !== 0) throw new Error('the directory could not be formatted');
const log = fs.openSync(path.join(root, 'server.log'), 'w');
const node = spawn('java', [...java, 'kafka.Kafka', file], { stdio: ['ignore', log, log] });
node.once('exit', (code) => {
  if (code !== null && code !== 143) process.stderr.write(fs.readFileSync(path.join(root, 'server.log')));
});

const connections = new UserConnections(`127.0.0.1:${users}`);
try {
  const state = await prepareBroker(connections.send);
  const wanted = process.argv.slice(2);
  for (const [name, cases] of Object.entries(CASES)) {
    if (wanted.length > 0 && !wanted.includes(name)) continue;
    const sections: string[] = [];
    for (const testCase of cases) sections.push(await runCase(connections.send, state, testCase));
    fs.writeFileSync(path.join(import.meta.dirname, 'responses', `${name}.txt`), `${sections.join('\n\n')}\n`);
  }
} finally {
  await connections.close();
  node.kill();
  await new Promise((resolve) => node.once('close', resolve));
  fs.rmSync(root, { recursive: true, force: true });
}
