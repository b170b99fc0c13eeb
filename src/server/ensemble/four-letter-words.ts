/**
 * Responds to ZooKeeper's four-letter words, such as `ruok` and `srvr`, which probes and start scripts send. The format
 * is ZooKeeper's and the values come from the quorum. Words that concern sessions are not supported, because there are
 * no sessions.
 */
import { KTS_VERSION } from '../../base/versions.ts';
import type { NetworkMetrics } from '../../network/server/network-metrics.ts';

export interface QuorumStats {
  /** Undefined while the quorum has no leader. */
  readonly mode: 'standalone' | 'leader' | 'follower' | undefined;
  readonly epoch: number;
  readonly highWatermark: number;
  /** The number of brokers and topics. */
  readonly nodeCount: number;
}

/** The values reported before the node has joined the quorum. */
export const NO_QUORUM: QuorumStats = { mode: undefined, epoch: 0, highWatermark: 0, nodeCount: 0 };

export interface EnsembleState extends QuorumStats {
  readonly nodeId: number;
  readonly clientPort: number;
  readonly dataDirectory: string;
  readonly lacksVolume: () => boolean;
  readonly metrics: Pick<NetworkMetrics, 'connectionsOpen' | 'requests' | 'responses'>;
}

/** The version of the last ZooKeeper that was part of Kafka. */
const VERSION = `3.8.4-kts-${KTS_VERSION}, kts does not use ZooKeeper`;
const NOT_SERVING = 'This ZooKeeper instance is not currently serving requests\n';

/** The line of `envi` that says whether the metadata is lost with the controller's container. */
export const EPHEMERAL_KEY = 'kts.data.ephemeral';

type WordHandler = (state: EnsembleState) => string;

const WORDS: Readonly<Record<string, WordHandler>> = {
  // Without a line break, as scripts expect it.
  ruok: () => 'imok',
  isro: ({ mode }) => (mode === undefined ? 'ro' : 'rw'),
  srvr: (state) => (state.mode === undefined ? NOT_SERVING : `Zookeeper version: ${VERSION}\n${figures(state)}`),
  stat: (state) => {
    return state.mode === undefined ? NOT_SERVING : `Zookeeper version: ${VERSION}\nClients:\n\n${figures(state)}`;
  },
  mntr: (state) => (state.mode === undefined ? NOT_SERVING : monitored(state)),
  conf: ({ clientPort, dataDirectory, nodeId }) =>
    lines('=', { clientPort, dataDir: dataDirectory, dataLogDir: dataDirectory, tickTime: 2000, serverId: nodeId }),
  envi: ({ dataDirectory, lacksVolume }) =>
    `Environment:\n${lines('=', { 'zookeeper.version': VERSION, 'user.dir': dataDirectory, [EPHEMERAL_KEY]: `${lacksVolume()}` })}`,
  cons: () => '\n',
};

/** Undefined for an unknown word. */
export function fourLetterResponse(word: string, state: () => EnsembleState): string | undefined {
  return Object.hasOwn(WORDS, word) ? WORDS[word]?.(state()) : undefined;
}

function figures({ metrics, epoch, highWatermark, mode, nodeCount }: EnsembleState): string {
  const zxid = (BigInt(Math.max(0, epoch)) << 32n) | BigInt(Math.max(0, highWatermark));
  return lines(': ', {
    'Latency min/avg/max': '0/0.0/0',
    Received: metrics.requests,
    Sent: metrics.responses,
    Connections: metrics.connectionsOpen,
    Outstanding: metrics.requests - metrics.responses,
    Zxid: `0x${zxid.toString(16)}`,
    Mode: mode as string,
    'Node count': nodeCount,
  });
}

function monitored({ metrics, mode, nodeCount }: EnsembleState): string {
  return lines('\t', {
    zk_version: VERSION,
    zk_server_state: mode as string,
    zk_avg_latency: '0.0',
    zk_max_latency: 0,
    zk_min_latency: 0,
    zk_packets_received: metrics.requests,
    zk_packets_sent: metrics.responses,
    zk_num_alive_connections: metrics.connectionsOpen,
    zk_outstanding_requests: metrics.requests - metrics.responses,
    zk_znode_count: nodeCount,
    zk_watch_count: 0,
    zk_ephemerals_count: 0,
  });
}

function lines(between: string, values: Readonly<Record<string, string | number>>): string {
  return Object.entries(values)
    .map(([name, value]) => `${name}${between}${value}\n`)
    .join('');
}
