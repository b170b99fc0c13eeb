/** A node formats an empty directory by itself only if nothing that it has stored is missing. */
import fs from 'node:fs';
import path from 'node:path';
import { describe, expect, it, onTestFinished } from 'vitest';
import type { KtsError } from '../../../src/base/kts-error.ts';
import { nodeRuntime } from '../../../src/runtime/node/node-runtime.ts';
import { formatDirectories } from '../../../src/server/format/format-directories.ts';
import { NO_FORMAT_OPTIONS } from '../../../src/server/format/format-options.ts';
import { CLUSTER_ID, Home, type HomeOptions } from '../node-harness.ts';

function makeHome(options: HomeOptions): Home {
  const home = new Home(options);
  onTestFinished(() => home.remove());
  return home;
}

/** Returns a stopped node with two directories, each of which has one partition with one record. */
async function usedHome(): Promise<Home> {
  const home = makeHome({ directories: 2 });
  const node = await home.start();
  await node.createTopic('t', {}, 2);
  for (const partition of [0, 1]) expect(await node.produce('t', ['a'], partition)).toBe(0);
  await node.stop();
  return home;
}

/** Returns a function that mounts the disk again. */
function unmount(directory: string): () => void {
  fs.renameSync(directory, `${directory}.disk`);
  fs.mkdirSync(directory);
  return () => fs.renameSync(`${directory}.disk`, directory);
}

const failureOf = (home: Home, more = {}) =>
  home.start(more).then(
    () => expect.unreachable('the node started'),
    (error: KtsError) => error,
  );

describe('an empty directory', () => {
  it.each([
    [0, /d0 has no meta\.properties, and this node is missing its metadata log\. Is the disk mounted\?$/],
    [
      1,
      /d1 has no meta\.properties, and this node is missing 1 replica \(1 without another copy\), such as t-\d\. Is the disk mounted\?$/,
    ],
  ])('in place of disk %d stops the start, and stays empty', async (index, message) => {
    const home = await usedHome();
    const directory = home.directories[index] as string;
    const mount = unmount(directory);
    expect(await failureOf(home)).toMatchObject({
      message: expect.stringMatching(message),
      hint: expect.stringContaining(`kts server-start FILE --override kts.replaced.log.dirs=${directory}`),
    });
    expect(fs.readdirSync(directory)).toEqual([]);
    mount();
    const node = await home.start();
    for (const partition of [0, 1]) expect((await node.read('t', partition)).values).toEqual(['a']);
  });

  it('is formatted if the operator names it as replaced', async () => {
    const home = await usedHome();
    const [other = '', replaced = ''] = home.directories;
    unmount(replaced);
    await failureOf(home, { 'kts.replaced.log.dirs': other });
    const first = await home.start({ 'kts.replaced.log.dirs': replaced });
    // The lost replica gets its leader after the start.
    for (const partition of [0, 1]) await expect.poll(() => first.produce('t', ['b'], partition)).toBe(0);
    await first.stop();
    const second = await home.start({ 'kts.replaced.log.dirs': replaced });
    expect(second.lines.join()).toContain('WARN Remove kts.replaced.log.dirs');
  });

  it('is accepted once it has been formatted', async () => {
    const home = await usedHome();
    unmount(home.directories[1] as string);
    const options = { ...NO_FORMAT_OPTIONS, clusterId: CLUSTER_ID, ignoreFormatted: true };
    formatDirectories(nodeRuntime, home.config(), options, () => {});
    const node = await home.start();
    for (const partition of [0, 1]) await expect.poll(() => node.produce('t', ['b'], partition)).toBe(0);
  });

  it('is formatted if it is added while all disks are present', async () => {
    const home = await usedHome();
    const added = path.join(home.root, 'added');
    await home.start({ 'log.dirs': [...home.directories, added].join() });
    expect(fs.readdirSync(added)).toContain('meta.properties');
  });

  it("does not replace a controller's metadata log if it is added in front", async () => {
    const home = await usedHome();
    const failure = await failureOf(home, { 'log.dirs': [path.join(home.root, 'added'), ...home.directories].join() });
    expect(failure.hint).toContain(`Set metadata.log.dir to ${home.directories[0]}`);
  });
});

describe('the hint for a node without any data', () => {
  const dynamic = (servers: string) => ({
    listeners: 'PLAINTEXT://one:9092,CONTROLLER://one:9093',
    'advertised.listeners': 'PLAINTEXT://one:9092',
    'controller.quorum.voters': '',
    'controller.quorum.bootstrap.servers': servers,
  });
  const NEW = '--cluster-id "$(kts storage random-uuid)"';

  it.each([
    ['itself', dynamic('one:9093'), `--standalone ${NEW}`],
    ['itself as localhost', dynamic('localhost:9093'), `--standalone ${NEW}`],
    ['another controller', dynamic('two:9093'), '--no-initial-controllers --cluster-id CLUSTER_ID'],
    ['three controllers', dynamic('one:9093,two:9093,three:9093'), '--no-initial-controllers --cluster-id CLUSTER_ID'],
    ['itself as the static voter', {}, NEW],
    ['three static voters', { 'controller.quorum.voters': '1@one:1,2@two:1,3@three:1' }, '--cluster-id CLUSTER_ID'],
  ])('fits a file that names %s', async (_, properties, options) => {
    const { hint } = await failureOf(makeHome({ formatted: false }), properties);
    expect(hint).toContain(`kts storage format ${options} --config FILE`);
  });
});
