/** The `--apply` option. A node that cannot apply its file stops, because the file may contain ACLs. */
import { applyAtStart, type StartOptions } from '../../admin/apply/at-start.ts';
import { readClusterFile } from '../../admin/apply/read-file.ts';
import type { StartedNode } from '../../admin/cluster/connect-as-node.ts';
import type { CommandContext } from '../../cli/command.ts';
import type { Runtime } from '../../runtime/runtime.ts';
import type { RunningNode } from '../../server/node.ts';
import { ignoringErrors } from './log-output.ts';

type Settings = Omit<StartedNode, 'listeners'> & Pick<StartOptions, 'whenAskedToStop' | 'mayHavePeers'>;

export interface StartupFile {
  /** Stops the node before it rejects. */
  apply(node: RunningNode, settings: Settings): Promise<void>;
  /** Connects through the given runtime, and leaves the node running if it rejects. */
  applyTo(node: RunningNode, settings: Settings, runtime: Runtime): Promise<void>;
}

/** The changes are reported on `stream`. */
export function readStartupFile({ runtime, output }: CommandContext, path: string, stream: 'out' | 'err'): StartupFile {
  const file = readClusterFile(runtime.files, path);
  const report = (line: string) =>
    ignoringErrors(() => {
      output[stream](`${line}\n`);
      output.flush();
    });
  const warn = (line: string) => ignoringErrors(() => output.err(`kts: ${line}\n`));
  const applyTo: StartupFile['applyTo'] = ({ listeners }, { config, systemProperties, ...options }, runtime) =>
    applyAtStart(file, { config, systemProperties, listeners }, { runtime, report, warn, ...options });
  return {
    applyTo,
    async apply(node, settings) {
      try {
        await applyTo(node, settings, runtime);
      } catch (error) {
        await node.stop();
        throw error;
      }
    },
  };
}
