/** The worker thread that runs the schema registry beside a node. See registry-thread.ts. */
import { nodeRuntime } from '../../runtime/node/node-runtime.ts';
import { runService } from '../../runtime/threads/service-thread.ts';
import { registryConfig } from './config.ts';
import { startRegistry } from './registry.ts';
import type { RegistryThreadOptions } from './registry-thread.ts';

runService<RegistryThreadOptions>(async ({ properties, env }, log) => {
  const config = await registryConfig(properties, env, nodeRuntime.files);
  return startRegistry({ config, runtime: nodeRuntime, log: (line) => log(`schema registry: ${line}`) });
});
