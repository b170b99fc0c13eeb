/**
 * The processes of this user that are controllers in ZooKeeper's place, by the names that `ps` and scripts of that time
 * use.
 */
import { type KtsProcess, ktsProcesses } from '../../console/nodes/kts-processes.ts';
import type { OtherProcess } from '../../runtime/node/node-children.ts';

/** The Java class in the command line of such a controller, by which programs that look for a ZooKeeper find it. */
export const ENSEMBLE_CLASS = 'org.apache.zookeeper.server.quorum.QuorumPeerMain';

export function ensembleMembers(all: readonly OtherProcess[]): KtsProcess[] {
  return ktsProcesses(all).filter(({ tool }) => tool === 'zookeeper-server-start');
}
