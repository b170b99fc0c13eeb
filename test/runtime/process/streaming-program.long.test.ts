/** The processes that a program starts inherit its standard output, so the end of that output shows that all are gone. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import net from 'node:net';
import process from 'node:process';
import { describe, expect, it } from 'vitest';
import { startProgram } from '../../../src/runtime/process/streaming-program.ts';

const OPTIONS = { env: process.env, directory: '.', leavesNothing: true };

async function runScript(script: string) {
  const program = await startProgram('sh', ['-c', script], OPTIONS);
  let text = '';
  const output = (async () => {
    for await (const chunk of program.stdout) text += chunk;
    return text;
  })();
  await expect.poll(() => text, { timeout: 60_000 }).toContain('ready');
  return { program, output };
}

describe.skipIf(process.platform === 'win32')('with process groups, a program that leaves nothing', () => {
  it('loses its children when it exits', async () => {
    const { program, output } = await runScript('sleep 600 & echo ready; exit 3');
    expect([await program.ended, await output]).toEqual(['exit code 3', 'ready\n']);
  });

  it('loses a child that ignores SIGTERM, after the grace period', async () => {
    const { program, output } = await runScript(
      `(trap 'echo cleaning up' TERM; echo ready; while :; do sleep 0.05; done) & wait`,
    );
    program.stop();
    expect([await program.ended, await output]).toEqual(['SIGTERM', 'ready\ncleaning up\n']);
  });

  it('ends when its parent is killed', async () => {
    await using server = net.createServer().listen(0, '127.0.0.1');
    await once(server, 'listening');
    const module = new URL('../../../src/runtime/process/streaming-program.ts', import.meta.url);
    const program = `net.connect(${(server.address() as net.AddressInfo).port}, '127.0.0.1'); setInterval(() => {}, 1000)`;
    const script = `const { startProgram } = await import('${module}');
      await startProgram(process.execPath, ['-e', process.argv[1]], { directory: '.', leavesNothing: true });
      console.log('started');`;
    const parent = spawn(process.execPath, ['--input-type=module', '-e', script, program]);
    const [[socket]] = await Promise.all([once(server, 'connection'), once(parent.stdout, 'data')]);
    parent.kill('SIGKILL');
    expect(await once(socket.resume(), 'close')).toEqual([false]);
  });
});
