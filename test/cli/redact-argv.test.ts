/** What other users of the machine can see of a command line that contains a secret. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { type AddressInfo, createServer } from 'node:net';
import path from 'node:path';
import process from 'node:process';
import { expect, it, vi } from 'vitest';
import { redactArguments } from '../../src/cli/redact-secrets.ts';
import { ownProcesses } from '../../src/runtime/node/node-children.ts';

it.each([
  ['--override ssl.key.password=sesame-7 --port 1', '--override ssl.key.password=[hidden] --port 1'],
  ['--add-config SCRAM-SHA-256=[password=sesame-7]', '--add-config SCRAM-SHA-256=[hidden]'],
  ['--hmac c2VzYW1l --renew', '--hmac [hidden] --renew'],
  ['--hmac=c2VzYW1l --renew', '--hmac=[hidden] --renew'],
  ['--password=sesame-7 --client-secret=sesame-7', '--password=[hidden] --client-secret=[hidden]'],
  ['--sasl.jaas.config=sesame-7 -Dssl.key.password=a,b', '--sasl.jaas.config=[hidden] -Dssl.key.password=[hidden]'],
  ['--password-file=a.txt --consumer.config=b.txt', '--password-file=a.txt --consumer.config=b.txt'],
  ['--reset-password admin', '--reset-password admin'],
  ['--producer-property acks=1', '--producer-property acks=1'],
])('of "%s" is "%s"', (typed, shown) => {
  expect(redactArguments(typed.split(' ')).join(' ')).toBe(shown);
});

it.skipIf(process.platform === 'win32')('contains no secret, and still identifies the command', async () => {
  // A broker that never responds keeps the command running.
  const silent = createServer().listen(0, '127.0.0.1');
  await once(silent, 'listening');
  const broker = `127.0.0.1:${(silent.address() as AddressInfo).port}`;
  const bin = path.resolve(import.meta.dirname, '../../bin/kts.js');
  const words = ['console-producer', '--topic', 'a', '--bootstrap-server', broker];
  const child = spawn(process.execPath, [bin, ...words, '--command-property', 'sasl.jaas.config=sesame-7']);
  const seen = () => ownProcesses().find(({ pid }) => pid === child.pid)?.words ?? [];
  try {
    await vi.waitFor(() => expect(seen().at(-1)).toBe('sasl.jaas.config=[hidden]'), { timeout: 30_000, interval: 20 });
    expect(seen().slice(1, -2)).toEqual(['kts.js', ...words]);
  } finally {
    child.kill('SIGKILL');
    await once(child, 'close');
    silent.close();
  }
});
