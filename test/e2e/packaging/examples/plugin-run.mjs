// Runs the example plugin's command against an embedded broker, with the kts executable that the argument names.
import { execFile } from 'node:child_process';
import process from 'node:process';
import { promisify } from 'node:util';
import { startBroker } from 'kts';

const broker = await startBroker();
const kts = (...args) => promisify(execFile)(process.execPath, [process.argv[2], ...args]);
try {
  await kts('profile', 'set', 'test', '--bootstrap-server', broker.bootstrapServers);
  await kts('topics', '--create', 'orders', '--partitions', '3', '--profile', 'test');
  process.stdout.write((await kts('leaders', 'orders', '--profile', 'test')).stdout);
} finally {
  await broker.stop();
}
