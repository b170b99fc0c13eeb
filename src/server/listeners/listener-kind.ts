/**
 * Special kinds of listeners that Kafka does not have: they answer words of four letters, and some requests to the
 * controller differently. A listener without a kind behaves like Kafka's.
 */
import type { BrokerConfig } from '../../config/broker-config.ts';
import type { ControllerDeps } from '../../controller/handlers/deps.ts';
import type { ApiRow } from '../../network/server/handler.ts';
import type { NetworkMetrics } from '../../network/server/network-metrics.ts';
import type { QuorumNode } from '../quorum/quorum-node.ts';

/** The state of the node that a listener's answers are made from. */
export interface ListenerNode {
  readonly config: BrokerConfig;
  /** The port as configured. */
  readonly port: number;
  /** The counters of all controller listeners together. */
  readonly metrics: NetworkMetrics;
  /** Null at the beginning of the node's start. */
  readonly quorum: Pick<QuorumNode, 'raft' | 'loader'> | null;
}

/** What the rows of a listener may be made of. */
export type ListenerDeps = Pick<ControllerDeps, 'controller' | 'raft' | 'authorization'>;

export interface ListenerKind {
  /** Answers a connection that begins with a word instead of a frame. Undefined for an unknown word. */
  answerWord(word: string, node: () => ListenerNode): string | undefined;
  /** The rows of a controller listener of this kind, derived from those of the other controller listeners. */
  controllerRows(rows: readonly ApiRow[], deps: ListenerDeps): readonly ApiRow[];
}
