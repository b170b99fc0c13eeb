/** What the commands say about a tiered topic on a real node, before and after it loses a remote object. */
import fs from 'node:fs';
import path from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { offloaded, TIERED, TieredHome } from '../broker/tiered/tiered-home.ts';
import { runTool } from '../support/run-tool.ts';

const tiered = new TieredHome();
const kts = (line: string, ...more: string[]) =>
  runTool([...line.split(' '), ...more], { env: { KTS_BOOTSTRAP_SERVER: `127.0.0.1:${tiered.node.port}` } });

beforeAll(() => tiered.start());
afterAll(() => tiered.remove());

it('gives the options with which a restored topic is tiered', async () => {
  const directory = path.join(tiered.home.root, 'whole');
  await tiered.node.createTopic('old', TIERED);
  await kts('backup create --topic old', directory);
  const options = '--config remote.storage.enable=true --config local.retention.ms=';
  expect((await kts('restore --prefix r- --dry-run', directory)).stderr).toContain(options);
  const { stderr, exitCode } = await kts(`restore --prefix r- ${options}1000`, directory);
  expect(stderr).not.toContain('may not suit');
  expect(exitCode).toBe(0);
});

it('suggests an alternative to turning tiering off that works, and only while there is time for it', async () => {
  await tiered.node.createTopic('kept', { ...TIERED, 'local.retention.bytes': '1' });
  const alter = 'configs --alter --topic kept --add-config';
  const disable = `${alter} remote.storage.enable=false,remote.log.delete.on.disable=true`;
  const [, advice] = /set (\S+) instead/.exec((await kts(disable, '--dry-run')).stderr) ?? [];
  expect((await kts(`${alter} remote.storage.enable=false`)).stderr).toContain(advice);
  expect((await kts(`${alter} remote.log.copy.disable=true`)).stderr).toContain(advice);
  expect(await kts(`${alter} ${advice}`)).toMatchObject({ exitCode: 0 });
  expect((await kts(disable)).stderr).toMatch(/permanently delete .* only stored there\n$/);
});

it('says what the default retentions mean when tiering is turned on', async () => {
  const both = /keeps all of its records on the brokers' disks too.*\n.*deleted after 7 days, from remote storage too/;
  const create = 'topics --create born --config remote.storage.enable=true';
  expect((await kts(create, '--dry-run')).stderr).toMatch(both);
  expect((await kts(create)).stderr).toMatch(both);
  expect((await kts(create, '--if-not-exists')).stderr).not.toContain('retention.ms');
  await kts('topics --create later');
  const enable = 'configs --alter --topic later --add-config remote.storage.enable=true';
  expect(await kts(enable, '--dry-run')).toMatchObject({ exitCode: 0, stderr: expect.stringMatching(both) });
  expect((await kts(`${enable},retention.ms=7d`)).stderr).toMatch(/^kts: later keeps all [^\n]*\n$/);
  expect(await kts(`${enable},local.retention.bytes=1000000`)).toMatchObject({ exitCode: 0, stderr: '' });
});

describe('with the object of a middle segment missing', () => {
  const TIMES = [1, 2, 3].map((second) => Date.now() + 1_000 * second - 60_000);

  beforeAll(async () => {
    await tiered.fill();
    await using producer = tiered.client.producer({ lingerMs: 0 });
    for (const timestamp of TIMES) {
      await producer.send({ topic: 't', value: 'v', timestamp });
      await offloaded(tiered.client);
    }
    fs.rmSync(tiered.objects('.log')[1] as string);
  });

  it('the doctor reports the offset of a group', async () => {
    await kts('consumer-groups --reset-offsets --group g --topic t --to-offset 1 --execute');
    const { stdout, stderr, exitCode } = await kts('cluster doctor --duration 0 --details');
    expect(stdout).toMatch(/offset 1 fails with CORRUPT_MESSAGE.*Consumers stop .* the server log of broker/s);
    expect(stdout + stderr).not.toContain('cluster doctor');
    expect(exitCode).toBe(1);
  });

  it('the doctor rejects a duration without a unit', async () => {
    const { stderr, exitCode } = await kts('cluster doctor --duration 10');
    expect(stderr).toContain("invalid --duration '10'");
    expect(exitCode).toBe(2);
  });

  it('a search by time fails at once', async () => {
    const { stderr, exitCode } = await kts(`get-offsets t --time ${TIMES[1]}`);
    expect(stderr).toContain('CORRUPT_MESSAGE');
    expect(exitCode).toBe(6);
  });

  it('a backup names the way out, and continues after it', async () => {
    const backUp = () => kts('backup create --topic t', path.join(tiered.home.root, 'partial'));
    expect((await backUp()).stderr).toMatch(/t-0 \(offsets 1 to 2\) .* missing or corrupt.* kts delete-records/);
    const file = path.join(tiered.home.root, 'offsets.json');
    fs.writeFileSync(file, JSON.stringify({ version: 1, partitions: [{ topic: 't', partition: 0, offset: 2 }] }));
    expect(await kts('delete-records --offset-json-file', file)).toMatchObject({ exitCode: 0 });
    expect((await backUp()).stderr).toContain('(offsets 1 to 1) were deleted');
    expect(await backUp()).toMatchObject({ exitCode: 0 });
  });
});
