/** Runs single containers of the image. */
import { expect, it } from 'vitest';
import { TOUR } from '../platforms/programs.ts';
import { docker, execute, IMAGE, startContainer } from './docker.ts';

const TOUR_IN_IMAGE = '/usr/local/lib/node_modules/kts/test/e2e/platforms/tour.mjs';

it.each([
  ['the tour', []],
  ['zero-copy fetch', ['--zero-copy']],
])('passes the check of %s', async (_, flags) => {
  const options = ['--rm', '--no-healthcheck', '--volume', `${TOUR}:${TOUR_IN_IMAGE}:ro`, '--entrypoint', 'node'];
  expect(await docker('run', ...options, IMAGE, TOUR_IN_IMAGE, ...flags, 'kts')).not.toBe('');
});

it('runs as an arbitrary user with a read-only root and no capabilities, and stops cleanly', async () => {
  // Podman would otherwise make /tmp writable, and add the user to /etc/passwd.
  const unlikePodman = ['--tmpfs', '/tmp:ro', '--volume', '/dev/null:/etc/passwd:ro'];
  const restricted = [
    '--read-only',
    '--user',
    '1000660000:0',
    '--cap-drop',
    'ALL',
    '--security-opt',
    'no-new-privileges',
  ];
  const name = await startContainer(...restricted, ...unlikePodman, IMAGE);
  const shell = (script: string) => execute('docker', ['exec', name, 'sh', '-ec', script]);
  await shell(
    'kts ready --timeout 120s; echo paid | kafka-console-producer.sh --bootstrap-server localhost:9092 --topic orders',
  );
  expect((await shell('stat --format %a /var/lib/kts')).trim()).toBe('770');
  await docker('stop', '-t', '120', name);
  expect(await docker('inspect', '--format', '{{.State.ExitCode}}', name)).toBe('0');
  await docker('start', name);
  expect(await shell('kts ready --timeout 120s; kts tail orders')).toContain('paid');
  expect(await execute('sh', ['-c', `docker logs ${name} 2>&1`])).not.toMatch(
    /WARN (?!Every client)|ERROR|EROFS|EACCES/,
  );
});
