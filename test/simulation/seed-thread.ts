/** The thread in which `SeedRunner` runs seeds. It sends each line of a trace, and then the result. */
import { enableCompileCache } from 'node:module';
import { type MessagePort, parentPort } from 'node:worker_threads';
import { type Run, SCENARIOS } from './scenarios.ts';

// The cache also keeps the sources without their types, which saves a second for each new thread.
enableCompileCache();

const port = parentPort as MessagePort;
const trace = (line: string) => port.postMessage(line);

// An exception or an unhandled rejection ends the thread, and the runner reports it as the seed's failure.
port.on('message', async ({ scenario, seed, options, isTraced }: Run & { readonly isTraced: boolean }) => {
  const runSeed = await SCENARIOS[scenario].load();
  setImmediate(async () => port.postMessage(await runSeed(String(seed), { ...options, ...(isTraced && { trace }) })));
});
