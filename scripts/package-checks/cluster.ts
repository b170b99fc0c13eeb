/** Runs the node that the services connect to. It is a child process, because the checks block the event loop. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import fs from 'node:fs';
import path from 'node:path';
import process from 'node:process';
import { freePort } from '../../test/support/free-port.ts';
import { ROOT, writeFile } from '../build/files.ts';
import { env, run, work } from './harness.ts';

const pem = (name: string): string => fs.readFileSync(path.join(ROOT, 'test/support/certificates', name), 'utf8');

const freeAddress = async (): Promise<string> => `127.0.0.1:${await freePort()}`;

/** `kts` is the path of bin/kts.js. While `body` runs, the variable CLUSTER holds the addresses and the CA. */
export async function withCluster(kts: string, body: () => void): Promise<void> {
  const [broker, secureBroker, controller, registry] = await Array.fromAsync({ length: 4 }, freeAddress);
  writeFile(path.join(work, 'node.pem'), pem('node.key') + pem('node.pem'));
  const properties = `
    process.roles=broker,controller
    node.id=1
    log.dirs=node-data
    listeners=PLAINTEXT://${broker},SASL_SSL://${secureBroker},CONTROLLER://${controller}
    controller.listener.names=CONTROLLER
    controller.quorum.bootstrap.servers=${controller}
    listener.security.protocol.map=PLAINTEXT:PLAINTEXT,SASL_SSL:SASL_SSL,CONTROLLER:PLAINTEXT
    offsets.topic.replication.factor=1
    offsets.topic.num.partitions=1
    group.initial.rebalance.delay.ms=0
    kts.schema.registry.port=${registry!.split(':')[1]}
    ssl.keystore.type=PEM
    ssl.keystore.location=node.pem
    sasl.enabled.mechanisms=PLAIN,SCRAM-SHA-256
    listener.name.sasl_ssl.plain.sasl.jaas.config=org.apache.kafka.common.security.plain.PlainLoginModule required user_service="secret";
    listener.name.sasl_ssl.scram-sha-256.sasl.jaas.config=org.apache.kafka.common.security.scram.ScramLoginModule required;`;
  const file = writeFile(path.join(work, 'server.properties'), properties);
  const user = ['--add-scram', 'SCRAM-SHA-256=[name=service,password=secret]'];
  run(process.execPath, [
    kts,
    'storage',
    'format',
    '--standalone',
    '-t',
    'MkU3OEVBNTcwNTJENDM2Qg',
    '-c',
    file,
    ...user,
  ]);
  const args = [kts, 'server-start', file, '--schema-registry'];
  const node = spawn(process.execPath, args, { cwd: work, env, stdio: ['ignore', 'ignore', 'inherit'] });
  const exited = once(node, 'exit');
  try {
    run(process.execPath, [kts, 'ready', '--bootstrap-server', broker!, '--timeout', '120s']);
    env['CLUSTER'] = JSON.stringify({
      broker,
      secureBroker,
      registryUrl: `http://${registry}`,
      ca: pem('authority.pem'),
    });
    body();
  } finally {
    node.kill();
    await exited;
  }
}
