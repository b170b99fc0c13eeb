/** Finds this user's controllers that replace ZooKeeper. */
import { type KtsProcess, ktsProcesses } from '../../cli/nodes/kts-processes.ts';
import type { OtherProcess } from '../../runtime/node/node-children.ts';

/** The Java class shown in the command line of such a controller. Scripts search for it to find ZooKeeper. */
export const ENSEMBLE_CLASS = 'org.apache.zookeeper.server.quorum.QuorumPeerMain';

export function ensembleMembers(all: readonly OtherProcess[]): KtsProcess[] {
  return ktsProcesses(all).filter(({ tool }) => tool === 'zookeeper-server-start');
}
