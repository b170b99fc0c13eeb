/**
 * The node of `server-start --supervised`: the embedded broker for programs in other languages. Like `startBroker()`,
 * it ignores the `KAFKA_*` variables, which are meant for the program's own clients.
 */
import type { CommandContext } from '../../console/command.ts';
import { unsyncedFiles } from '../../runtime/files/unsynced-files.ts';
import { nodeProcesses } from '../../runtime/process/processes.ts';
import {
  type EmbeddedNode,
  type EmbeddedNodeOptions,
  makeTemporaryDataDirectory,
  startEmbeddedNode,
} from '../../server/embedded-node.ts';
import type { StartupFile } from './apply-file.ts';
import type { DefaultNodeOptions } from './default-node.ts';
import { ignoringErrors } from './log-output.ts';

/** Changes only if a field of the ready line is removed or changes its meaning. */
const READY_LINE_VERSION = 1;

/** Starts the node and prints the ready line. Without a data directory, stopping the node removes its data. */
export async function startSupervisedNode(
  { runtime, output }: CommandContext,
  options: DefaultNodeOptions,
  hooks: Pick<EmbeddedNodeOptions, 'logger' | 'onFatal' | 'whenAskedToStop'>,
  startupFile: StartupFile | undefined,
): Promise<EmbeddedNode> {
  const given = options.overrides.get('log.dirs') ?? options.dataDirectory;
  const dataDirectory = given ?? makeTemporaryDataDirectory(runtime);
  const removeData = (): void => {
    if (given === undefined) runtime.files.removeTreeSync(dataDirectory);
  };
  const removeDataAndThrow = (error: unknown): never => {
    removeData();
    throw error;
  };
  const node = await startEmbeddedNode({
    ...hooks,
    dataDirectory,
    port: options.port ?? 0,
    controllerPort: 0,
    overrides: options.overrides,
    runtime: given === undefined ? { ...runtime, files: unsyncedFiles(runtime.files) } : runtime,
    hostname: nodeProcesses.hostname,
  }).catch(removeDataAndThrow);
  const { bootstrapServers, clusterId, config } = node;
  const settings = { config, systemProperties: new Map(), mayHavePeers: false, whenAskedToStop: hooks.whenAskedToStop };
  await startupFile?.apply(node, settings).catch(removeDataAndThrow);
  const ready = { version: READY_LINE_VERSION, bootstrapServers, clusterId, dataDirectory, pid: nodeProcesses.pid };
  // If the parent has died, standard input is closed too, which stops the node.
  ignoringErrors(() => {
    output.out(`${JSON.stringify(ready)}\n`);
    output.flush();
  });
  return { ...node, stop: () => node.stop().finally(removeData) };
}

/** Resolves when standard input ends. The system closes a pipe however the process at its other end dies. */
export async function whenInputEnds(): Promise<void> {
  try {
    for await (const _ of nodeProcesses.stdin);
  } catch {
    // Windows reports a closed pipe as an error.
  }
}
