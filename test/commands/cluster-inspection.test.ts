/** The tools that inspect brokers, the quorum, features and offsets, in default mode. */
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { Home } from '../server/node-harness.ts';
import { runTool } from '../support/run-tool.ts';

const home = new Home();
let bootstrap: string;
let controller: string;

beforeAll(async () => {
  const { node } = await home.start();
  const portOf = (listener: string) => node.listeners.find(({ name }) => name === listener)?.port;
  bootstrap = `127.0.0.1:${portOf('PLAINTEXT')}`;
  controller = `127.0.0.1:${portOf('CONTROLLER')}`;
  await kts('topics', '--create', 'invoices', '--partitions', '2');
});

afterAll(() => home.remove());

const kts = (...args: readonly string[]) => runTool([...args, '--bootstrap-server', bootstrap]);
const json = async (...args: readonly string[]) => JSON.parse((await kts(...args, '--output', 'json')).stdout);

describe('in default mode', () => {
  it('get-offsets accepts a topic argument, and reports a missing topic', async () => {
    expect((await kts('get-offsets', 'invoices')).stdout).toBe('invoices:0:0\ninvoices:1:0\n');
    expect((await json('get-offsets', 'invoices'))[1]).toMatchObject({ topic: 'invoices', partition: 1, offset: 0 });
    const missing = await kts('get-offsets', 'invoice');
    expect(missing).toMatchObject({ exitCode: 3, stdout: '' });
    expect(missing.stderr).toContain("there is no topic 'invoice'");
  });

  it('get-offsets sorts partitions as strings only in strict mode', async () => {
    await kts('topics', '--create', 'many', '--partitions', '11');
    const partitions = (text: string) => text.match(/(?<=^many:)\d+/gm)?.join(' ');
    const args = ['get-offsets', '--topic', 'many', '--bootstrap-server', bootstrap];
    expect(partitions((await runTool(args)).stdout)).toBe('0 1 2 3 4 5 6 7 8 9 10');
    expect(partitions((await runTool(args, { mode: 'strict' })).stdout)).toBe('0 1 10 2 3 4 5 6 7 8 9');
  });

  it('broker-api-versions lists each API', async () => {
    const [broker] = await json('broker-api-versions');
    const metadata = broker.apis.find(({ name }: { name: string }) => name === 'Metadata');
    expect(metadata).toMatchObject({ key: 3, range: { min: 0 }, usable: metadata.range.max });
  });

  it('metadata-quorum describe defaults to --status, and accepts connection options in any position', async () => {
    expect((await kts('metadata-quorum', 'describe')).stdout).toMatch(/^LeaderId: +1$/m);
    const args = ['metadata-quorum', '--bootstrap-controller', controller, 'describe', '--replication'];
    expect((await runTool(args)).stdout).toMatch(/^1 .*Leader\t$/m);
  });

  it('features explains a rejected change in one line', async () => {
    expect((await json('features', 'describe')).features).toContainEqual(
      expect.objectContaining({ name: 'group.version', finalized: 1 }),
    );
    const { exitCode, stdout, stderr } = await kts('features', 'upgrade', '--feature', 'group.version=99');
    expect({ exitCode, stdout }).toEqual({ exitCode: 4, stdout: '' });
    expect(stderr).toMatch(/^kts: nothing was changed: .*group\.version.*\n +kts features describe .*\n$/);
  });
});
