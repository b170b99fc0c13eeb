/**
 * Adapts the start of a command to the container image. Every command loads this file, so it only checks the variables
 * and arguments, and imports the code that does the work when that is needed.
 */
import type { Runtime } from '../../runtime/runtime.ts';
import type { CommandContext } from '../command.ts';

/**
 * Runs a command meant for another image: a shell, a Kafka script or a test library's wait loop. Returns its exit code,
 * or undefined if it is not such a command.
 */
export async function runForeignCommand(
  program: string,
  args: readonly string[],
  env: NodeJS.ProcessEnv,
): Promise<number | undefined> {
  if (!env['KTS_CONTAINER']) return undefined;
  const { runForeign } = await import('./foreign-command.ts');
  return runForeign(program, args, env);
}

/** In a container that was configured for a service other than a broker, the start command runs that service. */
export async function withContainerService(
  argv: readonly string[],
  env: NodeJS.ProcessEnv,
  files: Runtime['files'],
): Promise<readonly string[]> {
  if (!env['KTS_CONTAINER'] || env['KTS_STRICT'] || argv.length === 0) return argv;
  if (!argv.every((word) => word === 'server-start' || word.startsWith('-D'))) return argv;
  const { replacedConsole } = await import('./dashboard-container.ts');
  if (replacedConsole(env, files) !== undefined) return ['ui'];
  const { isRegistryContainer } = await import('./registry-container.ts');
  if (isRegistryContainer(env)) return ['schema-registry'];
  const { isConnectContainer } = await import('./connect-container.ts');
  if (isConnectContainer(env)) return ['connect'];
  (await import('./unsupported-container.ts')).rejectUnsupportedService(env);
  const { isZookeeperContainer } = await import('./zookeeper-container.ts');
  return (await isZookeeperContainer(env, files)) ? ['zookeeper-server-start'] : argv;
}

/** Finds the node in this container. The lookup is slow, so it is skipped if the arguments name a server. */
export async function findLocalNode(
  argv: readonly string[],
  env: NodeJS.ProcessEnv,
  files: Runtime['files'],
): Promise<Pick<CommandContext, 'localNode'>> {
  const isNeeded = env['KTS_CONTAINER'] && !env['KTS_STRICT'] && argv[0] !== 'server-start';
  if (!isNeeded || argv.some((word) => word.startsWith('--bootstrap-'))) return {};
  const { nodeAddress } = await import('./node-address.ts');
  return { localNode: nodeAddress(env, files) };
}
