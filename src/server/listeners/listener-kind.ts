/**
 * Special kinds of listeners that Kafka does not have. They serve four-letter commands, and handle some controller
 * requests differently. A listener without a kind behaves like Kafka's.
 */
import type { BrokerConfig } from '../../config/broker-config.ts';
import type { ControllerDeps } from '../../controller/handlers/deps.ts';
import type { ApiRow } from '../../network/server/handler.ts';
import type { NetworkMetrics } from '../../network/server/network-metrics.ts';
import type { Files } from '../../runtime/runtime.ts';
import type { QuorumNode } from '../quorum/quorum-node.ts';

/** The node state from which a listener builds its replies. */
export interface ListenerNode {
  readonly config: BrokerConfig;
  readonly files: Files;
  /** The port as configured. */
  readonly port: number;
  /** The counters of all controller listeners together. */
  readonly metrics: NetworkMetrics;
  /** Null early in start-up. */
  readonly quorum: Pick<QuorumNode, 'raft' | 'loader'> | null;
}

/** The dependencies available to a listener's handler rows. */
export type ListenerDeps = Pick<ControllerDeps, 'controller' | 'raft' | 'authorization'>;

export interface ListenerKind {
  /**
   * Returns the reply to a connection that starts with a four-letter command instead of a frame, or undefined for an
   * unknown command.
   */
  fourLetterReply(word: string, node: () => ListenerNode): string | undefined;
  /** The rows of a controller listener of this kind, derived from those of the other controller listeners. */
  controllerRows(rows: readonly ApiRow[], deps: ListenerDeps): readonly ApiRow[];
}
