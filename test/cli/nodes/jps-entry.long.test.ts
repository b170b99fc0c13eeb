/** A JDK's own jps, with the nodes that the scripts of `kts shims` start. It needs Linux and a JDK on the PATH. */
import { type ChildProcess, execFileSync, spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import fs from 'node:fs';
import os from 'node:os';
import path from 'node:path';
import process from 'node:process';
import { expect, it, onTestFinished } from 'vitest';
import { freePort } from '../../support/free-port.ts';
import { KTS_VARIABLES } from '../../support/kts-source.ts';
import { KTS } from '../../support/process-isolation.ts';

const hasJdk = process.platform === 'linux' && spawnSync('jps', ['-J-version']).stderr?.includes('VM');

it.runIf(hasJdk)('lists the nodes once, without secrets, until they stop or are killed', async () => {
  const home = fs.mkdtempSync(path.join(os.tmpdir(), 'kts-jps-'));
  const env = { ...KTS_VARIABLES, PATH: process.env['PATH'], HOME: home };
  const nodes: ChildProcess[] = [];
  onTestFinished(() => {
    for (const node of nodes) node.kill('SIGKILL');
    fs.rmSync(home, { recursive: true, maxRetries: 5 });
  });
  async function start(script: string, lines: readonly string[], ...args: string[]): Promise<ChildProcess> {
    fs.writeFileSync(path.join(home, `${script}.cfg`), lines.join('\n'));
    const node = spawn(path.join(home, 'bin', script), [`${script}.cfg`, ...args], { env, cwd: home });
    nodes.push(node);
    let log = '';
    for (const stream of [node.stdout, node.stderr]) stream.on('data', (bytes) => (log += bytes));
    await expect.poll(() => log, { timeout: 60_000 }).toContain('Kafka Server started');
    return node;
  }
  const listed = (jps: string) => {
    const lines = execFileSync(jps, ['-m'], { env, encoding: 'utf8' }).split('\n');
    return nodes.flatMap(({ pid }) => lines.filter((line) => line.startsWith(`${pid} `)));
  };

  execFileSync(process.execPath, [KTS, 'shims', path.join(home, 'bin')], { env });
  const port = await freePort();
  const controller = await start('zookeeper-server-start', [`dataDir=${home}/zk`, `clientPort=${port}`]);
  const properties = [
    `log.dirs=${home}/data`,
    'listeners=PLAINTEXT://127.0.0.1:0',
    `zookeeper.connect=127.0.0.1:${port}`,
  ];
  const broker = await start('kafka-server-start', properties, '--override', 'ssl.key.password=hunter2');
  const expected = [
    `${controller.pid} QuorumPeerMain zookeeper-server-start.cfg`,
    `${broker.pid} Kafka kafka-server-start.cfg --override ssl.key.password=[hidden]`,
  ];
  expect(listed('jps')).toEqual(expected);
  expect(listed(path.join(home, 'bin/jps'))).toEqual(expected);

  broker.kill('SIGTERM');
  await once(broker, 'exit');
  expect(fs.existsSync(`/tmp/hsperfdata_${os.userInfo().username}/${broker.pid}`)).toBe(false);
  controller.kill('SIGKILL');
  await once(controller, 'exit');
  expect(listed('jps')).toEqual([]);
});
