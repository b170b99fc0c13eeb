/**
 * Records the classes that a Kafka tool loads in a class data sharing
 * archive, which halves the start time of the hundreds of tools that the tests run.
 */
import { once } from 'node:events';
import fs from 'node:fs';
import net, { type AddressInfo } from 'node:net';
import os from 'node:os';
import path from 'node:path';
import process from 'node:process';
import { finish, javaArguments, KAFKA_JARS } from './tools.ts';

export async function archiveClasses(): Promise<(() => void) | undefined> {
  if (KAFKA_JARS === undefined) return undefined;
  const folder = fs.mkdtempSync(path.join(os.tmpdir(), 'kts-classes-'));
  const archive = path.join(folder, 'tools.jsa');
  const config = path.join(folder, 'client.properties');
  fs.writeFileSync(config, 'default.api.timeout.ms=1000\nrequest.timeout.ms=1000\n');
  // The tool loads its network classes even though this server never responds.
  const server = net.createServer((socket) => socket.on('error', () => {}).resume()).listen(0, '127.0.0.1');
  await once(server, 'listening');
  const address = `127.0.0.1:${(server.address() as AddressInfo).port}`;
  const tool = javaArguments('topics', ['--bootstrap-server', address, '--list', '--command-config', config]);
  await finish('java', [`-XX:ArchiveClassesAtExit=${archive}`, ...tool]);
  server.close();
  if (fs.existsSync(archive)) process.env['KTS_TEST_CLASS_ARCHIVE'] = archive;
  return () => fs.rmSync(folder, { recursive: true, force: true });
}
