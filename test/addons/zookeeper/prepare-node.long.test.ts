import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { prepareBroker, prepareEnsembleMember } from '../../../src/addons/zookeeper/prepare-node.ts';
import { createLogger } from '../../../src/base/logger.ts';
import type { BrokerConfig } from '../../../src/config/broker-config.ts';
import { nodeRuntime } from '../../../src/runtime/node/node-runtime.ts';
import { type RunningNode, startNode } from '../../../src/server/node.ts';
import { freePort } from '../../support/free-port.ts';
import { runTool } from '../../support/run-tool.ts';

let root: string;
let lines: string[];
let nodes: RunningNode[];

beforeEach(() => {
  root = mkdtempSync(join(tmpdir(), 'kts-zookeeper-era-'));
  lines = [];
  nodes = [];
});

afterEach(async () => {
  for (const node of nodes.reverse()) await node.stop();
  rmSync(root, { recursive: true, force: true });
});

const logger = createLogger({ name: 'node', nowMs: () => 0, write: (line) => lines.push(line) });
const data = () => join(root, 'data');

function prepare(more: Record<string, string>) {
  const properties = new Map(Object.entries({ 'log.dirs': data(), listeners: 'PLAINTEXT://127.0.0.1:0', ...more }));
  return prepareBroker(properties, nodeRuntime, logger);
}

async function run(config: BrokerConfig): Promise<void> {
  const onFatal = (cause: unknown) => expect.unreachable(String(cause));
  nodes.push(await startNode({ config, runtime: nodeRuntime, logger, hostname: 'localhost', onFatal }));
}

/** Starts a standalone controller from a zoo.cfg. */
async function startEnsemble(): Promise<number> {
  const port = await freePort();
  const path = join(root, 'zoo.cfg');
  writeFileSync(path, `dataDir=${join(root, 'zk')}\nclientPort=${port}\nclientPortAddress=127.0.0.1\n`);
  await run(prepareEnsembleMember({ path, overrides: new Map(), hostname: 'localhost' }, nodeRuntime, logger));
  return port;
}

/** Responds as ZooKeeper does to a four-letter word that it does not allow. */
const startRealZookeeper = () =>
  nodeRuntime.sockets.listen({ host: '127.0.0.1', port: 0 }, (connection) => {
    connection.onData(() => {
      connection.write(Buffer.from('envi is not allowed\n'));
      connection.end();
    });
  });

const clusterOf = (directory: string) =>
  /cluster\.id=(.*)/.exec(readFileSync(join(directory, 'meta.properties'), 'utf8'))?.[1];

describe('a ZooKeeper-era server.properties', () => {
  it('starts its own controller if there is none, also on later starts', async () => {
    const connect = `127.0.0.1:${await freePort()}`;
    const config = await prepare({ 'broker.id': '1', 'zookeeper.connect': connect });
    expect([...config.processRoles]).toEqual(['broker', 'controller']);
    expect(lines.map((line) => /\] (\w+) /.exec(line)?.[1])).toEqual(['WARN', 'INFO']);
    // The first start may end at once, because its port is taken.
    expect((await prepare({ 'zookeeper.connect': connect })).isController).toBe(true);
    await run(config);
    const cluster = clusterOf(data());
    await nodes.pop()?.stop();
    const again = await prepare({ 'zookeeper.connect': connect });
    expect([again.nodeId, again.isController, clusterOf(data())]).toEqual([1, true, cluster]);
  });

  it('does not start its own controller if its id shows that there are other brokers', async () => {
    const file = { 'broker.id': '2', 'zookeeper.connection.timeout.ms': '1' };
    const start = prepare({ ...file, 'zookeeper.connect': `127.0.0.1:${await freePort()}` });
    await expect(start).rejects.toThrow('Timed out waiting for connection to the controllers');
    expect(readdirSync(root)).toEqual([]);
  });

  it('does not generate the id of the combined node that is its controller', async () => {
    const connect = `127.0.0.1:${await freePort()}`;
    const alone = await prepare({ 'zookeeper.connect': connect });
    await run(alone);
    const beside = await prepare({ 'zookeeper.connect': connect, 'log.dirs': join(root, 'beside') });
    expect([alone.nodeId, beside.nodeId, beside.isController]).toEqual([1001, 1002, false]);
  });

  it('joins the cluster of the controllers at zookeeper.connect', async () => {
    const port = await startEnsemble();
    const config = await prepare({ 'broker.id': '0', 'zookeeper.connect': `127.0.0.1:${port}/kafka` });
    expect([...config.processRoles]).toEqual(['broker']);
    expect(clusterOf(data())).toBe(clusterOf(join(root, 'zk', 'version-2', 'kraft')));
    expect(lines.join('\n')).toContain('The path /kafka of zookeeper.connect is ignored');
  });

  it('generates an id if the file has none', async () => {
    const port = await startEnsemble();
    const connect = `127.0.0.1:${port}`;
    const first = await prepare({ 'broker.id': '-1', 'zookeeper.connect': connect });
    expect(first.nodeId).toBe(1001);
    await run(first);
    await nodes.pop()?.stop();
    await run(await prepare({ 'broker.id': '7011001', 'zookeeper.connect': connect, 'log.dirs': join(root, 'added') }));
    // A stopped broker keeps its id, and the id of an added broker does not count.
    const second = await prepare({ 'zookeeper.connect': connect, 'log.dirs': join(root, 'second') });
    expect(second.nodeId).toBe(1002);
    const again = await prepare({ 'zookeeper.connect': connect });
    expect(again.nodeId).toBe(1001);
  });

  it('generates distinct ids for brokers that start together', async () => {
    const connect = `127.0.0.1:${await startEnsemble()}`;
    const starts = ['a', 'b', 'c'].map((name) =>
      prepare({ 'zookeeper.connect': connect, 'log.dirs': join(root, name) }),
    );
    expect((await Promise.all(starts)).map(({ nodeId }) => nodeId).sort()).toEqual([1001, 1002, 1003]);
  });

  it('starts after rm -rf DIR/*, without claiming a clean shutdown', async () => {
    const properties = { 'broker.id': '0', 'zookeeper.connect': `127.0.0.1:${await startEnsemble()}` };
    await run(await prepare(properties));
    await nodes.pop()?.stop();
    for (const name of readdirSync(data())) if (!name.startsWith('.')) rmSync(join(data(), name), { recursive: true });
    expect(readdirSync(data())).toContain('.kafka_cleanshutdown');
    writeFileSync(join(data(), '.kts_added_brokers'), '{"version":1,"brokers":[7010000]}');
    const config = await prepare(properties);
    expect(readdirSync(data())).not.toContain('.kafka_cleanshutdown');
    await run(config);
  });

  it('stops and keeps its directory if only version-2 was deleted', async () => {
    await prepare({ 'zookeeper.connect': `127.0.0.1:${await startEnsemble()}` });
    const cluster = clusterOf(data());
    await nodes.pop()?.stop();
    rmSync(join(root, 'zk', 'version-2'), { recursive: true });
    const start = prepare({ 'zookeeper.connect': `127.0.0.1:${await startEnsemble()}` });
    await expect(start).rejects.toThrow(`${data()} belongs to cluster ${cluster}, but`);
    expect(clusterOf(data())).toBe(cluster);
  });

  it('times out waiting for remote controllers', async () => {
    const connect = `127.0.0.1:${await freePort()},127.0.0.1:${await freePort()}`;
    const start = prepare({ 'broker.id': '0', 'zookeeper.connect': connect, 'zookeeper.connection.timeout.ms': '1' });
    await expect(start).rejects.toThrow(`Timed out waiting for connection to the controllers at ${connect}`);
    expect(() => readdirSync(data())).toThrow('ENOENT');
  });

  it('distinguishes another program on the port from a closed port', async () => {
    const close = (connection: { destroy(): void }) => connection.destroy();
    const zookeeper = await nodeRuntime.sockets.listen({ host: '127.0.0.1', port: 0 }, close);
    const connect = `127.0.0.1:${zookeeper.port}`;
    const start = prepare({ 'broker.id': '0', 'zookeeper.connect': connect, 'zookeeper.connection.timeout.ms': '1' });
    await expect(start).rejects.toMatchObject({
      hint: expect.stringContaining(`on ${connect} is not a controller`),
    });
    await zookeeper.close();
  });

  it('starts despite invalid values that do not concern security', async () => {
    const port = await startEnsemble();
    const config = await prepare({
      'broker.id': 'none',
      'zookeeper.connect': `127.0.0.1:${port}`,
      'num.io.threads': 'many',
    });
    expect(config['num.io.threads']).toBe(8);
    expect(config.nodeId).toBe(1001);
    expect(lines.filter((line) => line.includes('broker.id=none is not a valid id; using node.id=1001'))).toHaveLength(
      1,
    );
    expect(lines.filter((line) => line.includes('num.io.threads'))).toHaveLength(1);
  });

  it('leaves a directory with unrelated files untouched', async () => {
    const port = await startEnsemble();
    mkdirSync(join(data(), 'orders-0'), { recursive: true });
    const start = prepare({ 'broker.id': '0', 'zookeeper.connect': `127.0.0.1:${port}` });
    await expect(start).rejects.toThrow('already contains other files');
    expect(readdirSync(data())).toEqual(['orders-0']);
  });

  it('formats a directory that holds only text logs', async () => {
    const port = await startEnsemble();
    mkdirSync(data());
    for (const name of ['server.log', 'server.log.2026-01-02-03', 'kafkaServer.out'])
      writeFileSync(join(data(), name), 'text');
    await run(await prepare({ 'broker.id': '0', 'zookeeper.connect': `127.0.0.1:${port}` }));
    expect(readFileSync(join(data(), 'server.log'), 'utf8')).toBe('text');
  });

  it('leaves the directory of a ZooKeeper-mode broker untouched', async () => {
    mkdirSync(data());
    writeFileSync(join(data(), 'meta.properties'), 'version=0\nbroker.id=0\ncluster.id=x\n');
    await expect(prepare({ 'zookeeper.connect': 'zk:2181' })).rejects.toThrow('belongs to a ZooKeeper cluster');
  });
});

describe('a container that names a ZooKeeper', () => {
  /** Starts and stops the node, and returns its notices. */
  async function startContainer(port: number, variables: Record<string, string> = {}, code = 0): Promise<string> {
    const env = {
      KTS_CONTAINER: '1',
      ...(!('ZOOKEEPER_CONNECT' in variables) && { KAFKA_ZOOKEEPER_CONNECT: `127.0.0.1:${port}` }),
      KAFKA_LISTENERS: 'INSIDE://127.0.0.1:0,',
      KAFKA_LISTENER_SECURITY_PROTOCOL_MAP: 'INSIDE:PLAINTEXT',
      ...variables,
    };
    let stop = (_: 'SIGTERM'): void => {};
    const { stderr, exitCode } = await runTool(['server-start', '--data-dir', data()], {
      env,
      onStart: (ask) => {
        stop = ask;
      },
      onOutput: (text) => {
        if (/KafkaServer id=\d+\] started/.test(text)) stop('SIGTERM');
      },
    });
    expect(exitCode, stderr).toBe(code);
    return stderr;
  }

  it('joins the controller at that address, and keeps its generated id', async () => {
    const port = await startEnsemble();
    expect(await startContainer(port)).toContain('node.id=1001, using the controllers');
    expect(await startContainer(port)).toContain('node.id=1001, using the controllers');
    expect(clusterOf(data())).toBe(clusterOf(join(root, 'zk', 'version-2', 'kraft')));
  });

  it('does not entrust the metadata of its volume to a controller without one', async () => {
    const port = await startEnsemble();
    const mount = (volume: string, path: string) =>
      `2 1 8:1 /docker/volumes/${volume}/_data ${path} rw - ext4 /dev/sda rw\n`;
    let mounts = mount('app_kafka', data()) + mount('a'.repeat(64), join(root, 'zk'));
    const read = nodeRuntime.files.readFileSync.bind(nodeRuntime.files);
    using _ = vi
      .spyOn(nodeRuntime.files, 'readFileSync')
      .mockImplementation((path) => (path === '/proc/self/mountinfo' ? Buffer.from(mounts) : read(path)));
    expect(await startContainer(port, { KAFKA_OFFSETS_TOPIC_REPLICATION_FACTOR: '3' }, 1)).toContain('has no volume');
    const own = { KAFKA_LISTENERS: 'INSIDE://127.0.0.1:0,CONTROLLER://127.0.0.1:0' };
    expect(await startContainer(port, own)).toMatch(/a cluster of its own, because \S+ has no volume/);

    rmSync(data(), { recursive: true });
    mounts = mount('app_kafka', data()) + mount('app_zookeeper', join(root, 'zk'));
    expect(await startContainer(port)).toContain('using the controllers');
  });

  it('does not join a controller that has not said whether it has a volume', async () => {
    const port = await startEnsemble();
    const connect = nodeRuntime.sockets.connect.bind(nodeRuntime.sockets);
    using _ = vi.spyOn(nodeRuntime.sockets, 'connect').mockImplementation(async (options) => {
      const connection = await connect(options);
      const write = connection.write.bind(connection);
      connection.write = (bytes, ...rest) => (String(bytes) === 'envi' ? connection.destroy() : write(bytes, ...rest));
      return connection;
    });
    const variables = { KAFKA_OFFSETS_TOPIC_REPLICATION_FACTOR: '3', KAFKA_ZOOKEEPER_CONNECTION_TIMEOUT_MS: '1' };
    expect(await startContainer(port, variables, 5)).toContain('no controller responds');
  });

  it('does not expose a secured broker to the open controller without consent', async () => {
    const port = await startEnsemble();
    const secured = {
      KAFKA_AUTHORIZER_CLASS_NAME: 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
      KAFKA_SUPER_USERS: 'User:ANONYMOUS',
    };
    expect(await startContainer(port, { ...secured, KTS_ALLOW_OPEN_ZOOKEEPER: 'true' })).toContain(
      'using the controllers',
    );
    expect(await startContainer(port, secured, 1)).toContain('could change the users and ACLs');
    rmSync(data(), { recursive: true });
    const own = { ...secured, KAFKA_LISTENERS: 'INSIDE://127.0.0.1:0,CONTROLLER://127.0.0.1:0' };
    expect(await startContainer(port, own)).toContain('a cluster of its own, because anyone');
  });

  it.each([
    ['KAFKA_OFFSETS_TOPIC_REPLICATION_FACTOR', 'offsets.topic.replication.factor'],
    ['KAFKA_DEFAULT_REPLICATION_FACTOR', 'default.replication.factor'],
    ['KAFKA_BROKER_ID', "the broker's id"],
  ])('stops instead of becoming its own cluster if %s is above 1', async (name, setting) => {
    const variables = { [name]: '2', KAFKA_ZOOKEEPER_CONNECTION_TIMEOUT_MS: '1' };
    const absent = await startContainer(await freePort(), variables, 5);
    expect(absent).toContain('no controller responds');
    expect(absent).toContain(`set ${setting} to 1`);
    const zookeeper = await startRealZookeeper();
    expect(await startContainer(zookeeper.port, variables, 1)).toContain('is not a kts controller');
    const secured = { ...variables, KAFKA_ZOOKEEPER_SET_ACL: 'true' };
    expect(await startContainer(zookeeper.port, secured, 1)).toContain('cannot secure ZooKeeper');
    await zookeeper.close();
    expect(readdirSync(root)).toEqual([]);
  });

  it("keeps the id of a directory that was formatted without Debezium's BROKER_ID", async () => {
    const port = await freePort();
    const own = {
      KAFKA_LISTENERS: 'INSIDE://127.0.0.1:0,CONTROLLER://127.0.0.1:0',
      KAFKA_ZOOKEEPER_CONNECTION_TIMEOUT_MS: '1',
    };
    await startContainer(port, own);
    await startContainer(port, { ...own, ZOOKEEPER_CONNECT: `127.0.0.1:${port}`, BROKER_ID: '2' });
    expect(readFileSync(join(data(), 'meta.properties'), 'utf8')).toContain('node.id=1');
  });

  it('runs its own controller beside a real ZooKeeper, and keeps it when that service is replaced', async () => {
    const zookeeper = await startRealZookeeper();
    const own = { KAFKA_LISTENERS: 'INSIDE://127.0.0.1:0,CONTROLLER://127.0.0.1:0' };
    expect(await startContainer(zookeeper.port, own)).toContain('is not a kts controller');
    await zookeeper.close();
    expect(await startContainer(await startEnsemble(), own)).toContain('it was one at its first start');
  });
});

describe('a zoo.cfg', () => {
  it.each(['kraft', 'version-2/snapshot.0'])('keeps the metadata outside version-2 if %s exists', async (path) => {
    mkdirSync(join(root, 'zk', path), { recursive: true });
    await startEnsemble();
    expect(readdirSync(join(root, 'zk', 'kraft'))).toContain('meta.properties');
    expect(lines.join('')).toContain('delete that instead of version-2');
  });

  it('has no status once the member has lost its quorum', async () => {
    const servers = `server.1=127.0.0.1:${await freePort()}\nserver.2=127.0.0.1:${await freePort()}`;
    const paths = [1, 2].map((myid) => join(root, `${myid}.cfg`));
    for (const [at, path] of paths.entries()) {
      mkdirSync(`${path}.d`);
      writeFileSync(`${path}.d/myid`, String(at + 1));
      writeFileSync(path, `dataDir=${path}.d\nclientPort=${await freePort()}\nclientPortAddress=127.0.0.1\n${servers}`);
    }
    await Promise.all(
      paths.map((path) => run(prepareEnsembleMember({ path, hostname: 'localhost' }, nodeRuntime, logger))),
    );
    const statuses = () =>
      Promise.all(paths.map(async (path) => (await runTool(['zk-server', 'status', path])).stdout));
    await expect.poll(statuses, { timeout: 20_000 }).toContain('Mode: follower\n');
    const leaderId = 3001 + (await statuses()).indexOf('Mode: leader\n');
    await nodes
      .splice(
        nodes.findIndex(({ nodeId }) => nodeId === leaderId),
        1,
      )[0]
      ?.stop();
    await expect.poll(async () => (await statuses()).join(), { timeout: 20_000 }).not.toContain('Mode');
  });

  it('for a standalone server serves the ZooKeeper shell before any broker starts', async () => {
    const stdin = 'ls /brokers/ids\nls /brokers/topics\nget /own\ncreate /own x\nls /zookeeper\n';
    const words = ['zk-cli', '--', '-server', `127.0.0.1:${await startEnsemble()}`];
    const { stdout, stderr } = await runTool(words, { mode: 'strict', stdin });
    expect(stdout).toBe('[]\n[config, quota]\n');
    expect(stderr.match(/no broker is running/g)).toHaveLength(3);
  });

  it('accepts a corrected myid until the member has stored metadata', () => {
    const path = join(root, 'zoo.cfg');
    writeFileSync(path, `dataDir=${root}\nserver.1=localhost:2887:3887\nserver.2=localhost:2888:3888\n`);
    const prepareAs = (myid: number) => {
      writeFileSync(join(root, 'myid'), `${myid}\n`);
      prepareEnsembleMember({ path, hostname: 'localhost' }, nodeRuntime, logger);
      return /node.id=(\d+)/.exec(readFileSync(join(root, 'version-2', 'kraft', 'meta.properties'), 'utf8'))?.[1];
    };
    expect([prepareAs(1), prepareAs(2)]).toEqual(['3001', '3002']);
    const segment = join(root, 'version-2', 'kraft', '__cluster_metadata-0', '00000000000000000000.log');
    writeFileSync(segment, 'records');
    expect(() => prepareAs(1)).toThrow(`holds the metadata of member 2, but ${root}/myid`);
    expect(readFileSync(segment, 'utf8')).toBe('records');
  });

  it('formats the members of one ensemble for one cluster', () => {
    const members = [1, 2].map((myid) => {
      const directory = join(root, `zk${myid}`);
      mkdirSync(directory);
      writeFileSync(join(directory, 'myid'), `${myid}\n`);
      const path = join(directory, 'zoo.cfg');
      writeFileSync(
        path,
        `dataDir=${directory}\nclientPort=${2180 + myid}\nserver.1=localhost:2887:3887\nserver.2=localhost:2888:3888\n`,
      );
      prepareEnsembleMember({ path, overrides: new Map(), hostname: 'localhost' }, nodeRuntime, logger);
      return clusterOf(join(directory, 'version-2', 'kraft'));
    });
    expect(members[0]).toMatch(/^[\w-]{22}$/);
    expect(members[1]).toBe(members[0]);
  });
});
