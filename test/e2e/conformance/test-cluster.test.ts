/** The test cluster with librdkafka, through the pytest fixture and `kts chaos`. */
import { execFile } from 'node:child_process';
import path from 'node:path';
import process from 'node:process';
import { promisify } from 'node:util';
import { describe, expect, it } from 'vitest';
import { runTool } from '../../support/run-tool.ts';

const ROOT = path.resolve(import.meta.dirname, '../../..');
const PYTHON = process.env['KTS_TEST_PYTEST_PYTHON'] as string;
const PATH = `${path.dirname(process.execPath)}${path.delimiter}${process.env['PATH']}`;
const env = { PATH, PYTHONPATH: path.join(ROOT, 'python'), KTS_EXECUTABLE: path.join(ROOT, 'bin/kts') };

describe.runIf(PYTHON !== undefined)('confluent-kafka for Python', () => {
  it('passes the tests in examples/pytest', async () => {
    const args = ['-B', '-m', 'pytest', '-q', '-p', 'no:cacheprovider', '-p', 'kts.pytest_plugin', 'examples/pytest'];
    const { stdout } = await promisify(execFile)(PYTHON, args, { cwd: ROOT, env }).catch((error) => error);
    expect(stdout).toMatch(/^\d+ passed in /m);
  });

  it("keeps a block's own error, and stops a stuck process within the timeout", async () => {
    const script = `
import os, signal, kts
try:
    with kts.Broker() as broker, broker.add_fault(api="Produce", disconnect=True):
        broker.add_fault(api="Fetch", disconnect=True)
        raise KeyError("mine")
except Exception as error:
    print(repr(error))
broker = kts.Broker()
broker._timeout = 1
os.kill(broker._process.pid, signal.SIGSTOP)
broker.stop()
print(broker._process.returncode)`;
    const { stdout } = await promisify(execFile)(PYTHON, ['-B', '-c', script], { env });
    expect(stdout).toBe("KeyError('mine')\n-9\n");
  });

  const chaos = (...args: string[]) =>
    runTool(['chaos', '--input', 'orders', '--output', 'invoices', '--seed', '1', ...args]);
  const program = ['--', PYTHON, path.join(ROOT, 'examples/testing/commit_first.py')];

  it('loses records in a crash if it commits first', async () => {
    const { stdout, exitCode } = await chaos('--faults', 'crash-after-commit', ...program);
    expect([exitCode, stdout]).toEqual([1, expect.stringMatching(/Failed: \d+ records? (was|were) lost\./)]);
  });

  it('survives every fault if it commits last', async () => {
    const { stdout, stderr, exitCode } = await chaos(...program, '--fixed');
    expect(exitCode, stdout + stderr).toBe(0);
  });
});
