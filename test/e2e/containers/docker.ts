/** Runs Docker's client and kts for the container tests, and removes what a test has created. */
import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import process from 'node:process';
import { promisify } from 'node:util';
import { expect, onTestFinished } from 'vitest';
import { runTool } from '../../support/run-tool.ts';

export const IMAGE: string = process.env['KTS_TEST_IMAGE'] ?? assert.fail('run npm run test:platforms -- image');

/** The engine may be a developer's, so nothing that a test creates has a name that could exist already. */
export const uniqueName = (): string => `kts-check-${randomBytes(4).toString('hex')}`;

/** Returns the program's output. Rejects with all of its output if it fails. */
export async function execute(program: string, args: readonly string[], input = ''): Promise<string> {
  const running = promisify(execFile)(program, args, { maxBuffer: 2 ** 26 });
  // The program may exit without reading its input.
  running.child.stdin?.on('error', () => undefined).end(input);
  const { stdout } = await running.catch((error) => assert.fail(`${error.message}${error.stdout}`));
  return stdout.trim();
}

export const docker = (...args: string[]): Promise<string> => execute('docker', args);

/** Starts a container that is removed when the test ends, and returns its name. */
export async function startContainer(...args: string[]): Promise<string> {
  const name = uniqueName();
  onTestFinished(async () => void (await docker('rm', '--force', '--volumes', name)));
  await docker('run', '--detach', '--no-healthcheck', '--name', name, ...args);
  return name;
}

/** Runs kts outside the containers, and returns its output. */
export async function kts(server: string, line: string, stdin = ''): Promise<string> {
  const result = await runTool([...line.split(' '), '--bootstrap-server', server], { stdin });
  expect(result.exitCode, result.stderr).toBe(0);
  return result.stdout;
}

/** Appends a record to the topic `orders`, and expects a consumer group to read `earlier` and then that record. */
export async function expectRoundTrip(server: string, value: string, earlier: readonly string[] = []): Promise<void> {
  await kts(server, 'console-producer --topic orders', `${value}\n`);
  const options = `--group ${value} --from-beginning --max-messages ${earlier.length + 1}`;
  expect(await kts(server, `console-consumer --topic orders ${options}`)).toBe([...earlier, value, ''].join('\n'));
}
