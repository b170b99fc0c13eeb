/** The parts of a node that metrics are read from. */
import type { ProcessWatch } from '../../runtime/process/process-watch.ts';
import type { Runtime } from '../../runtime/runtime.ts';
import type { BrokerParts } from '../broker/broker-node.ts';
import type { ControllerNode } from '../controller/controller-node.ts';
import type { NodeListeners } from '../listeners/node-listeners.ts';
import type { QuorumNode } from '../quorum/quorum-node.ts';
import type { LeaderElections } from './leader-elections.ts';
import type { RemoteEndOffsets } from './remote-end-offsets.ts';

/** `controller` and `broker` are null if the node does not have that role. */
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
  readonly remoteEnds: RemoteEndOffsets;
}
