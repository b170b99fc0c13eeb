/** The `--apply` option. A node that cannot apply its file stops, because the file may contain ACLs. */
import { applyAtStart, type StartedNode, type StartOptions } from '../../admin/apply/at-start.ts';
import { readClusterFile } from '../../admin/apply/read-file.ts';
import type { CommandContext } from '../../console/command.ts';
import type { RunningNode } from '../../server/node.ts';
import { ignoringErrors } from './log-output.ts';

type Settings = Omit<StartedNode, 'listeners'> & Pick<StartOptions, 'whenAskedToStop' | 'mayHavePeers'>;

export interface StartupFile {
  /** Stops the node before it rejects. */
  apply(node: RunningNode, settings: Settings): Promise<void>;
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
  return {
    async apply(node, { config, systemProperties, ...options }) {
      try {
        await applyAtStart(
          file,
          { config, systemProperties, listeners: node.listeners },
          { runtime, report, warn, ...options },
        );
      } catch (error) {
        await node.stop();
        throw error;
      }
    },
  };
}
