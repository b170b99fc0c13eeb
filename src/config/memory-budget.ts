/**
 * Divides a node's memory between its brokers and services, and a broker's part between everything that clients can make
 * grow. Each share is enforced by its owner, which waits or works in smaller steps when the share is used up. Shares are
 * not borrowed from each other, so no kind of load can starve another.
 */
import type { BrokerConfig, BrokerNumberKey } from './broker-config.ts';
import { ConfigError } from './config-error.ts';
import { BROKERS, COMPRESSION_THREADS, MEMORY_BYTES, REMOTE_READ_CACHE } from './keys/kts-keys.ts';

const MIB = 1024 * 1024;
/** The budget of each broker if neither the key nor a container sets one. */
const DEFAULT_BROKER_BYTES = 512 * MIB;
/** Node.js itself, the code, and the heap of a broker without load. */
const FIXED_BYTES = 96 * MIB;
/** The least that a broker needs for its shares, a thread of each kind, and garbage. */
const MIN_SHARED_BYTES = 96 * MIB;
/** The least that the dashboard, the schema registry or Connect needs. */
const MIN_SERVICE_BYTES = 48 * MIB;

/** A share is a fraction of the memory beyond `FIXED_BYTES`, up to the size from which more memory gains nothing. */
const SHARES = {
  /** Applies twice: to requests that are arriving, and to those that await their response. */
  requests: { fraction: 1 / 16, maxBytes: 64 * MIB },
  responses: { fraction: 1 / 16, maxBytes: 96 * MIB },
  sockets: { fraction: 1 / 8, maxBytes: 1024 * MIB },
  replication: { fraction: 1 / 16, maxBytes: 256 * MIB },
  compaction: { fraction: 1 / 8, maxBytes: 128 * MIB },
  producers: { fraction: 1 / 4, maxBytes: 1024 * MIB },
  groups: { fraction: 1 / 4, maxBytes: 1024 * MIB },
  transactions: { fraction: 1 / 16, maxBytes: 256 * MIB },
  remoteCache: { fraction: 1 / 8, maxBytes: 48 * MIB },
} as const;

/** A broker gets one thread of a kind for each of these amounts beyond `FIXED_BYTES`. A thread takes 10 to 25 MiB. */
const BYTES_PER_THREAD = { write: 96 * MIB, compression: 96 * MIB, network: 128 * MIB } as const;

/** A broker accepts one connection for each of these amounts beyond `FIXED_BYTES`. An idle one takes about a quarter of it. */
const BYTES_PER_CONNECTION = 64 * 1024;

export interface MemoryBudget {
  readonly source: 'key' | 'container' | 'default';
  /** For the whole node. */
  readonly totalBytes: number;
  /** The smallest total in which this node can keep its budget. */
  readonly minBytes: number;
  /** For each of the node's brokers, or for a controller on its own. */
  readonly brokerBytes: number;
  /** For each service beside the node. */
  readonly serviceBytes: number;
  /** The most that one service can take while everything else has only its minimum. */
  readonly maxServiceBytes: number;
}

export interface MemorySurroundings {
  /** The container's limit, or null if there is none. */
  readonly limitBytes: number | null;
  /** How many of the dashboard, the schema registry and Connect run beside the node. */
  readonly services: number;
}

/** The limits of one broker. A key that is set explicitly replaces its share. */
export interface MemoryShares {
  readonly requestBytes: number;
  readonly largestRequestBytes: number;
  /** For the records that wait for the disk of one log directory. */
  readonly pendingWriteBytes: number;
  readonly responseBytes: number;
  /** For the kernel's buffers of all sockets, in the directions for which `socketBuffers` has no size. */
  readonly socketBytes: number;
  readonly socketBuffers: {
    readonly receiveBufferBytes: number | undefined;
    readonly sendBufferBytes: number | undefined;
  };
  /** Infinite if nothing enforces the budget, or if `max.connections` is set. */
  readonly connections: number;
  /** For the responses of all replica fetchers. Infinite if the size of each response is set explicitly. */
  readonly replicationBytes: number;
  readonly compactionBytes: number;
  readonly remoteCacheBytes: number;
  /** This and the next two limits are for the state that clients create. */
  readonly producerBytes: number;
  readonly groupBytes: number;
  readonly transactionBytes: number;
  readonly writeThreads: number;
  /** This and the next limit apply only if no key sets the number of threads. */
  readonly compressionThreads: number;
  readonly networkThreads: number;
}

function mebibytesText(bytes: number): string {
  return `${Math.round(bytes / MIB)} MiB`;
}

/** Throws a ConfigError if the key is too small. A container's limit may be, because a quiet node needs less. */
export function planMemory(config: BrokerConfig, { limitBytes, services }: MemorySurroundings): MemoryBudget {
  const brokers = config[BROKERS];
  const minBytes = brokers * (FIXED_BYTES + MIN_SHARED_BYTES) + services * MIN_SERVICE_BYTES;
  const configured = config[MEMORY_BYTES];
  if (configured !== null && configured < minBytes) {
    throw new ConfigError(`${MEMORY_BYTES}=${configured} is too small for this node`, {
      hint: `set it to at least ${minBytes} (${mebibytesText(minBytes)}${services > 0 ? ', including the services beside the node' : ''}), or remove it`,
    });
  }
  const source = configured !== null ? 'key' : limitBytes !== null ? 'container' : 'default';
  const totalBytes = configured ?? limitBytes ?? (brokers + services) * DEFAULT_BROKER_BYTES;
  const spareBytes = Math.floor(Math.max(0, totalBytes - minBytes) / (brokers + services));
  const brokerBytes = source === 'default' ? DEFAULT_BROKER_BYTES : FIXED_BYTES + MIN_SHARED_BYTES + spareBytes;
  const serviceBytes = source === 'default' ? DEFAULT_BROKER_BYTES : MIN_SERVICE_BYTES + spareBytes;
  const maxServiceBytes = MIN_SERVICE_BYTES + Math.max(0, totalBytes - minBytes);
  return { source, totalBytes, minBytes, brokerBytes, serviceBytes, maxServiceBytes };
}

function shareOf({ brokerBytes }: MemoryBudget, name: keyof typeof SHARES): number {
  const { fraction, maxBytes } = SHARES[name];
  return Math.min(maxBytes, Math.floor((brokerBytes - FIXED_BYTES) * fraction));
}

/** A large cluster may have more state than fits the default budget, which nothing enforces. */
function stateShareOf(budget: MemoryBudget, name: keyof typeof SHARES): number {
  return budget.source === 'default' ? SHARES[name].maxBytes : shareOf(budget, name);
}

/** `config` may include dynamic configs. */
export function memoryShares(budget: MemoryBudget, config: BrokerConfig): MemoryShares {
  const sharedBytes = budget.brokerBytes - FIXED_BYTES;
  const explicit = (name: BrokerNumberKey): number | null =>
    config.values.given.has(name) && config[name] >= 0 ? config[name] : null;
  const threads = (kind: keyof typeof BYTES_PER_THREAD): number =>
    Math.max(1, Math.floor(sharedBytes / BYTES_PER_THREAD[kind]));
  const requestBytes = explicit('queued.max.request.bytes') || shareOf(budget, 'requests');
  // One such request can arrive while another is written. A permitted batch must fit, with room for the other partitions.
  const wantedBytes = Math.max(Math.floor(sharedBytes / 4), config['message.max.bytes'] + MIB);
  const largestRequestBytes = Math.min(config.socketRequestMaxBytes, wantedBytes);
  return {
    requestBytes,
    largestRequestBytes: explicit('socket.request.max.bytes') ?? largestRequestBytes,
    pendingWriteBytes: 4 * requestBytes,
    responseBytes: shareOf(budget, 'responses'),
    socketBytes: shareOf(budget, 'sockets'),
    socketBuffers: {
      receiveBufferBytes: explicit('socket.receive.buffer.bytes') ?? undefined,
      sendBufferBytes: explicit('socket.send.buffer.bytes') ?? undefined,
    },
    connections:
      budget.source === 'default' || config.values.given.has('max.connections')
        ? Number.POSITIVE_INFINITY
        : Math.floor(sharedBytes / BYTES_PER_CONNECTION),
    replicationBytes:
      explicit('replica.fetch.response.max.bytes') === null ? shareOf(budget, 'replication') : Number.POSITIVE_INFINITY,
    compactionBytes: explicit('log.cleaner.dedupe.buffer.size') ?? shareOf(budget, 'compaction'),
    remoteCacheBytes: explicit(REMOTE_READ_CACHE) ?? shareOf(budget, 'remoteCache'),
    producerBytes: stateShareOf(budget, 'producers'),
    groupBytes: stateShareOf(budget, 'groups'),
    transactionBytes: stateShareOf(budget, 'transactions'),
    writeThreads: threads('write') + 1,
    compressionThreads: threads('compression'),
    networkThreads: threads('network'),
  };
}

const SOURCES: Readonly<Record<MemoryBudget['source'], string>> = {
  key: MEMORY_BYTES,
  container: "the container's limit",
  default: `the default; see ${MEMORY_BYTES}`,
};

/** Returns the line for the start-up log. */
export function describeBudget(budget: MemoryBudget, config: BrokerConfig): string {
  const { requestBytes, largestRequestBytes, responseBytes, compactionBytes } = memoryShares(budget, config);
  return (
    `The memory budget is ${mebibytesText(budget.totalBytes)} (${SOURCES[budget.source]}). ` +
    `Per broker, pending requests get ${mebibytesText(requestBytes)}, responses ${mebibytesText(responseBytes)} and ` +
    `compaction ${mebibytesText(compactionBytes)}; the largest request is ${mebibytesText(largestRequestBytes)}`
  );
}

/** Returns a warning for each reason why the node may need more than its budget, or than its container has. */
export function memoryWarnings(budget: MemoryBudget, config: BrokerConfig, limitBytes: number | null): string[] {
  const warnings: string[] = [];
  const total = mebibytesText(budget.totalBytes);
  if (budget.totalBytes < budget.minBytes) {
    const needed = mebibytesText(budget.minBytes);
    warnings.push(
      `The memory limit of ${total} is too small, and the node may be killed under load. Raise it to at least ${needed}`,
    );
  }
  if (limitBytes !== null && budget.totalBytes > limitBytes) {
    warnings.push(
      `${MEMORY_BYTES} (${total}) exceeds the container's limit of ${mebibytesText(limitBytes)}. Lower it, or remove it`,
    );
  }
  const oversized = oversizedKeys(budget, config);
  if (oversized.length > 0) {
    warnings.push(
      `The memory budget of ${total} has no room for ${oversized.join(' and ')}. Lower or remove the key, or raise ` +
        (budget.source === 'container' ? "the container's limit" : MEMORY_BYTES),
    );
  }
  return warnings;
}

/** Returns the explicit keys that exceed their shares, if together they take more than the room left for garbage. */
function oversizedKeys(budget: MemoryBudget, config: BrokerConfig): string[] {
  const sharedBytes = budget.brokerBytes - FIXED_BYTES;
  const excessBytes: readonly (readonly [BrokerNumberKey, (value: number) => number])[] = [
    ['queued.max.request.bytes', (bytes) => 3 * (bytes - shareOf(budget, 'requests'))],
    ['socket.request.max.bytes', (bytes) => bytes - sharedBytes / 4],
    ['message.max.bytes', (bytes) => 2 * (Math.min(bytes, config.socketRequestMaxBytes) - sharedBytes / 4)],
    ['replica.fetch.response.max.bytes', (bytes) => bytes - shareOf(budget, 'replication')],
    ['log.cleaner.dedupe.buffer.size', (bytes) => bytes - shareOf(budget, 'compaction')],
    [REMOTE_READ_CACHE, (bytes) => bytes - shareOf(budget, 'remoteCache')],
    [COMPRESSION_THREADS, (threads) => (threads * BYTES_PER_THREAD.compression - sharedBytes) / 8],
  ];
  const excesses = excessBytes
    .filter(([name]) => config.values.given.has(name))
    .map(([name, excessOf]) => ({ name, bytes: excessOf(config[name]) }))
    .filter(({ bytes }) => bytes > 0);
  const sum = excesses.reduce((total, { bytes }) => total + bytes, 0);
  return sum > sharedBytes / 4 ? excesses.map(({ name }) => `${name}=${config[name]}`) : [];
}
