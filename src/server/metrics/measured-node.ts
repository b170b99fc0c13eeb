/** The parts of a node from which its metrics are read. */
import type { ProcessWatch } from '../../runtime/process-watch.ts';
import type { Runtime } from '../../runtime/runtime.ts';
import type { BrokerParts } from '../broker/broker-node.ts';
import type { ControllerNode } from '../controller/controller-node.ts';
import type { NodeListeners } from '../listeners/node-listeners.ts';
import type { QuorumNode } from '../quorum/quorum-node.ts';
import type { LeaderElections } from './leader-elections.ts';
import type { RemoteEnds } from './remote-ends.ts';

/** Null where the node has no such role. */
export interface NodeParts {
  readonly runtime: Runtime;
  readonly nodeId: number;
  readonly listeners: NodeListeners;
  readonly quorum: QuorumNode;
  readonly controller: ControllerNode | null;
  readonly broker: BrokerParts | null;
}

export interface MeasuredNode extends NodeParts {
  readonly elections: LeaderElections;
  readonly watch: ProcessWatch;
  readonly remoteEnds: RemoteEnds;
}
