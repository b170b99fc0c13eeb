/** The cases in which files are copied after all. Each runs in a process of its own, because the decision is global. */
import { execFile } from 'node:child_process';
import process from 'node:process';
import { promisify } from 'node:util';
import { describe, expect, it } from 'vitest';
import { HAS_KERNEL_CALLS } from '../../support/kernel-calls.ts';

const source = (name: string) => JSON.stringify(new URL(`../../../src/runtime/node/${name}.ts`, import.meta.url).href);

/** Prints the obstacle before and after sending the start of a file, and what the client has received. */
const program = (file: string) => `
  import net from 'node:net';
  const { nodeFiles } = await import(${source('node-files')});
  const { nodeSockets } = await import(${source('node-sockets')});
  const listener = await nodeSockets.listen({ host: '127.0.0.1', port: 0 }, (connection) => {
    const sending = connection.fileSending;
    console.log(sending.obstacle());
    if (sending.obstacle() !== null) process.exit();
    const range = { handle: nodeFiles.openSync('${file}', 'r'), position: 0, size: 5, check() {}, load: () => null, release() {} };
    sending.write([range], () => console.log(sending.obstacle()));
    connection.end();
  });
  const received = await net.connect(listener.port, '127.0.0.1').toArray();
  console.log(received.join(''));
  process.exit();
`;

async function run(file: string, ...options: string[]) {
  const { stdout, stderr } = await promisify(execFile)(process.execPath, [
    ...options,
    '--input-type=module',
    '-e',
    program(file),
  ]);
  return { lines: stdout.trimEnd().split('\n'), stderr };
}

// Other systems never try sendfile.
describe.runIf(HAS_KERNEL_CALLS).concurrent('sendfile', () => {
  it('is given up, without losing a byte or printing a warning, when a file system rejects it', async () => {
    expect(await run('/proc/self/status')).toEqual({
      lines: ['null', 'a file system has rejected sendfile', 'Name:'],
      stderr: '',
    });
  });

  it('is not used under the permission model', async () => {
    const { lines } = await run('', '--permission', '--allow-fs-read=*', '--allow-net');
    expect(lines).toEqual(["Node's permission model is enabled"]);
  });
});
