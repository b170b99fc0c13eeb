/** The test cluster with librdkafka, through the pytest fixture and `kts chaos`. */
import { execFile } from 'node:child_process';
import path from 'node:path';
import process from 'node:process';
import { promisify } from 'node:util';
import { describe, expect, it } from 'vitest';
import { runTool } from '../../support/run-tool.ts';

const ROOT = path.resolve(import.meta.dirname, '../../..');
const PYTHON = process.env['KTS_TEST_PYTEST_PYTHON'] as string;

describe.runIf(PYTHON !== undefined)('confluent-kafka for Python', () => {
  it('passes the tests in examples/pytest', async () => {
    const PATH = `${path.dirname(process.execPath)}${path.delimiter}${process.env['PATH']}`;
    const env = { PATH, PYTHONPATH: path.join(ROOT, 'python'), KTS_EXECUTABLE: path.join(ROOT, 'bin/kts') };
    const args = ['-B', '-m', 'pytest', '-q', '-p', 'no:cacheprovider', '-p', 'kts.pytest_plugin', 'examples/pytest'];
    const { stdout } = await promisify(execFile)(PYTHON, args, { cwd: ROOT, env }).catch((error) => error);
    expect(stdout).toMatch(/^\d+ passed in /m);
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
