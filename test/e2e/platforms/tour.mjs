// What a new user does with kts, as one program that runs on any platform. It prints one line per step, and exits with 1
// if a step fails. All files are in a temporary folder whose name has a space.
//
//   tour.mjs [--quick] [--no-library] [--zero-copy] [COMMAND …]
//
// COMMAND runs kts. The default is this runtime with bin/kts.js. --zero-copy checks only that COMMAND's node sends
// records with sendfile.
import assert from 'node:assert/strict';
import { spawn, spawnSync } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { once } from 'node:events';
import fs from 'node:fs';
import net from 'node:net';
import os from 'node:os';
import path from 'node:path';
import process from 'node:process';
import { fileURLToPath } from 'node:url';

const root = fileURLToPath(new URL('../../..', import.meta.url));
const flags = process.argv.slice(2).filter((arg) => ['--quick', '--no-library', '--zero-copy'].includes(arg));
const given = process.argv.slice(2 + flags.length);
const runtime = process.versions.deno ? [process.execPath, 'run', '-A'] : [process.execPath];
const [program, ...prefix] = given.length > 0 ? given : [...runtime, path.join(root, 'bin', 'kts.js')];
const home = fs.mkdtempSync(path.join(os.tmpdir(), 'kts tour '));
const at = (...names) => path.join(home, ...names);
const env = { ...process.env, XDG_CONFIG_HOME: at('config'), XDG_DATA_HOME: at('data'), XDG_STATE_HOME: at('state') };
const LINES = 'first\nsecond ü 订单\nthird\n';
/** `server-stop` reaches every node of the user, so the tour's node has an id that no other node is likely to have. */
const NODE_ID = String(100_000 + (process.pid % 900_000));

function kts(args, input = '') {
  const run = spawnSync(program, [...prefix, ...args], { env, input, cwd: home, encoding: 'utf8', timeout: 180_000 });
  assert.equal(run.status, 0, `kts ${args.join(' ')}: ${run.error ?? ''}${run.stderr}`);
  return run.stdout;
}

const nodes = [];

/** Starts a node and resolves when it has printed something that matches `ready`. */
async function startNode(args, ready) {
  const child = spawn(program, [...prefix, 'server-start', ...args], { env, cwd: home });
  const exited = once(child, 'exit');
  nodes.push({ child, exited });
  let output = '';
  const printed = new Promise((resolve) => {
    for (const stream of [child.stdout, child.stderr]) {
      stream.on('data', (chunk) => {
        output += chunk;
        if (ready.test(output)) resolve();
      });
    }
  });
  await Promise.race([printed, exited.then(() => assert.match(output, ready))]);
  return { child, exited, output };
}

async function freePort() {
  const server = net.createServer().listen(0, '127.0.0.1');
  await once(server, 'listening');
  const { port } = server.address();
  await new Promise((resolve) => server.close(resolve));
  return port;
}

const sorted = (text) => text.split(/\r?\n/).sort();
const values = (args) => kts(args).replace(/^.*\t/gm, '');
const consume = (topic, count, ...args) =>
  kts(['console-consumer', '--topic', topic, '--from-beginning', '--max-messages', String(count), ...args]);

let node;
let server;
let dashboard;

async function startDefaultNode() {
  const uiPort = await freePort();
  const overrides = [`node.id=${NODE_ID}`, 'group.initial.rebalance.delay.ms=0', `kts.ui.port=${uiPort}`];
  const args = ['--port', '0', '--data-dir', at('my data'), ...overrides.flatMap((pair) => ['--override', pair])];
  node = await startNode(args, new RegExp(`listening on [^]*:${uiPort}`));
  server = ['--bootstrap-server', /listening on (\S+)/.exec(node.output)[1]];
  dashboard = `http://127.0.0.1:${uiPort}`;
}

const QUICK_STEPS = {
  async "the README's tour"() {
    await startDefaultNode();
    kts(['topics', '--create', '--topic', 'quickstart', '--partitions', '3', ...server]);
    kts(['console-producer', '--topic', 'quickstart', ...server], LINES);
    assert.deepEqual(sorted(consume('quickstart', 3, '--group', 'readers', ...server)), sorted(LINES));
    assert.match(kts(['consumer-groups', '--describe', '--group', 'readers', ...server]), /readers +quickstart/);
  },

  async 'a restart after a kill'() {
    node.child.kill('SIGKILL');
    await node.exited;
    await startDefaultNode();
    assert.deepEqual(sorted(values(['tail', 'quickstart', ...server])), sorted(LINES));
  },

  async 'the dashboard'() {
    assert.match(await (await fetch(dashboard)).text(), /<script/);
    assert.ok((await (await fetch(`${dashboard}/api/openapi.json`)).json()).paths);
  },

  async 'server-stop'() {
    kts(['server-stop', '--node-id', NODE_ID]);
    assert.equal((await node.exited)[0], 0);
    assert.ok(fs.existsSync(at('my data', '.kafka_cleanshutdown')));
  },

  async 'a TLS round trip'() {
    const [port, controllerPort] = [await freePort(), await freePort()];
    kts(['certificates', 'create', 'tls', '--host', 'localhost']);
    const properties = `process.roles=broker,controller
node.id=1
log.dirs=${at('secure data').replaceAll('\\', '/')}
listeners=SSL://localhost:${port},CONTROLLER://localhost:${controllerPort}
listener.security.protocol.map=SSL:SSL,CONTROLLER:SSL
inter.broker.listener.name=SSL
controller.listener.names=CONTROLLER
controller.quorum.voters=1@localhost:${controllerPort}
offsets.topic.replication.factor=1
${fs.readFileSync(at('tls', 'localhost', 'server.properties'), 'utf8')}`;
    fs.writeFileSync(at('secure.properties'), properties);
    kts(['storage', 'format', '-t', 'a3RzLXBsYXRmb3JtLXRvdQ', '-c', 'secure.properties']);
    const secure = await startNode(['secure.properties'], /Kafka Server started/);
    const client = ['--bootstrap-server', `localhost:${port}`, '--command-config', at('tls/client/client.properties')];
    kts(['console-producer', '--topic', 'secret', ...client], LINES);
    assert.equal(values(['tail', 'secret', ...client]), LINES);
    // This client trusts the node, but its own certificate is from another CA.
    kts(['certificates', 'create', 'other', '--host', 'localhost']);
    const settingsOf = (folder, pattern) =>
      fs.readFileSync(at(folder, 'client/client.properties'), 'utf8').match(pattern);
    const stranger = [...settingsOf('tls', /^.+/gm), ...settingsOf('other', /^ssl\.key.+/gm)];
    fs.writeFileSync(at('stranger.properties'), stranger.join('\n'));
    // 4 is a failed authentication. A node on Bun closes the connection without an alert, which gives 5.
    const isRejected = ({ actual: exitCode }) => exitCode === 4 || exitCode === 5;
    assert.throws(() => kts(['ready', '--timeout', '5s', ...client.with(-1, 'stranger.properties')]), isRejected);
    secure.child.kill('SIGKILL');
    await secure.exited;
  },
};

const LIBRARY_STEPS = {
  async 'the embedded broker and the client'() {
    const warnings = [];
    process.on('warning', (warning) => warnings.push(warning.message));
    const { connect, startBroker } = await import(new URL('../../../dist/index.js', import.meta.url).href);
    const broker = await startBroker();
    const client = connect({ bootstrapServers: broker.bootstrapServers });
    await client.createTopics([{ name: 'orders', partitions: 2 }]);
    await client.producer().send({ topic: 'orders', value: 'v' });
    const consumer = client.consumer({ groupId: 'readers', offsetReset: 'earliest' });
    consumer.subscribe(/^ord.*/);
    for await (const record of consumer) {
      assert.equal(record.value.toString(), 'v');
      break;
    }
    await client.close();
    await broker.stop();
    assert.deepEqual(warnings, []);
    assert.ok(!fs.existsSync(broker.dataDirectory));
  },
};

const FURTHER_STEPS = {
  async 'codecs, searches, exports, profiles and deleting a topic'() {
    await startDefaultNode();
    kts(['profile', 'set', 'tour', ...server]);
    const profile = ['--profile', 'tour'];
    for (const codec of ['gzip', 'snappy', 'lz4', 'zstd']) {
      kts(['console-producer', '--topic', 'packed', '--compression-codec', codec, ...profile], LINES);
    }
    assert.equal(values(['tail', 'packed', '-n', '12', ...profile]), LINES.repeat(4));
    assert.equal(values(['grep', 'th.rd', 'packed', ...profile]), 'third\n'.repeat(4));
    assert.match(kts(['sql', 'select count(*) from packed', ...profile]), /\b12\b/);
    kts(['export', 'packed', '--file', at('my export.ndjson'), ...profile]);
    kts(['topics', '--delete', '--topic', 'packed', ...profile]);
    kts(['import', '--topic', 'restored', at('my export.ndjson'), ...profile]);
    assert.equal(values(['tail', 'restored', '-n', '12', ...profile]), LINES.repeat(4));
    // The libraries for Parquet and CSV are loaded only here.
    for (const name of ['rows.parquet', 'rows.csv']) kts(['export', 'restored', '--file', at(name), ...profile]);
    assert.match(kts(['import', '--topic', 'rows', '--dry-run', at('rows.csv'), ...profile]), /"msg":"third"/);
  },

  async "Kafka's scripts"() {
    kts(['shims', at('my bin')]);
    const script = (name, args) => {
      const file = at('my bin', process.platform === 'win32' ? `${name}.cmd` : name);
      const run = spawnSync(`"${file}" ${args}`, { env, encoding: 'utf8', shell: true });
      return run.stdout + run.stderr;
    };
    assert.match(script('kafka-topics', `--list ${server.join(' ')}`), /^restored$/m);
    assert.match(script('ke', 'status'), /The dashboard is not running/);
    assert.match(script('flume-ng', 'agent -n agent -f missing.conf'), /missing\.conf/);
    assert.match(script('schema-registry-start', 'missing.properties'), /missing\.properties/);
    assert.match(script('zkServer', 'status'), /conf.zoo\.cfg/);
    assert.match(script('jps', ''), /^\d+ Kafka$/m);
    await QUICK_STEPS['server-stop']();
  },

  'a local cluster'() {
    const directory = ['--dir', at('my cluster')];
    try {
      kts(['cluster', 'start', '--nodes', '2', ...directory]);
      kts(['cluster', 'status', ...directory]);
    } finally {
      kts(['cluster', 'stop', '--remove', ...directory]);
    }
    assert.ok(!fs.existsSync(at('my cluster', 'node-1')));
  },
};

const ZERO_COPY_STEPS = {
  async 'zero-copy fetch'() {
    const metricsPort = await freePort();
    const args = ['--port', '0', '--data-dir', at('my data'), '--override', `kts.metrics.port=${metricsPort}`];
    const { output } = await startNode(args, /listening on \S+\s/);
    const { connect } = await import(new URL('../../../dist/index.js', import.meta.url).href);
    const client = connect({ bootstrapServers: /listening on (\S+)/.exec(output)[1] });
    await client.createTopics([{ name: 'large', partitions: 1 }]);
    const sent = Array.from({ length: 40 }, (_, index) => randomBytes(150_001 + 9973 * index));
    const producer = client.producer();
    for (const value of sent) await producer.send({ topic: 'large', value });
    const consumer = client.consumer({ offsetReset: 'earliest' });
    consumer.assign([{ topic: 'large', partition: 0 }]);
    for await (const { offset, value } of consumer) {
      assert.ok(sent[offset].equals(value), `the record at offset ${offset} differs`);
      if (offset === sent.length - 1) break;
    }
    await client.close();
    const metrics = await (await fetch(`http://localhost:${metricsPort}/metrics`)).text();
    assert.match(metrics, /^kts_network_zero_copy_active\S* 1$/m);
    assert.ok(Number(/^kts_network_zero_copy_bytes_total\S* (\S+)/m.exec(metrics)[1]) > Buffer.concat(sent).length / 2);
  },
};

const steps = {
  ...QUICK_STEPS,
  ...(flags.includes('--no-library') ? {} : LIBRARY_STEPS),
  ...(flags.includes('--quick') ? {} : FURTHER_STEPS),
};
let exitCode = 0;
for (const [name, step] of Object.entries(flags.includes('--zero-copy') ? ZERO_COPY_STEPS : steps)) {
  try {
    await step();
    console.log(`passed: ${name}`);
  } catch (error) {
    console.log(`failed: ${name}\n${error.stack}`);
    exitCode = 1;
  }
}
for (const { child, exited } of nodes) {
  child.kill('SIGKILL');
  await exited;
}
fs.rmSync(home, { recursive: true, force: true, maxRetries: 5 });
process.exit(exitCode);
