/**
 * Divides a node's memory between its brokers and services, and a broker's part between everything that clients can make
 * grow. Each share is enforced by its owner, which waits or works in smaller steps when the share is used up.
 *
 * Invariant: the shares add up to the broker's part. What the others leave is the pool for the state that clients create.
 */
import type { BrokerConfig, BrokerNumberKey } from './broker-config.ts';
import { ConfigError } from './config-error.ts';
import { BROKERS, COMPRESSION_THREADS, MEMORY_BYTES, REMOTE_READ_CACHE, STATE_BYTES } from './keys/kts-keys.ts';

const MIB = 1024 * 1024;
/** The budget of each broker if neither the key nor a container sets one. */
const DEFAULT_BROKER_BYTES = 512 * MIB;
/** Node.js itself, the code, and the heap of a broker without load. */
const FIXED_BYTES = 96 * MIB;
/** The least that a broker needs for its shares, a thread of each kind, and garbage. */
const MIN_SHARED_BYTES = 96 * MIB;
/** The least that the dashboard, the schema registry or Connect needs. */
const MIN_SERVICE_BYTES = 48 * MIB;

/** A large cluster may have more state than fits the default budget, which nothing enforces. */
const DEFAULT_STATE_BYTES = 1024 * MIB;

interface Share {
  /** Of the memory beyond `FIXED_BYTES`. */
  readonly fraction: number;
  /** The size from which more memory gains nothing. */
  readonly maxBytes?: number;
  /** The load is rare, so it has no memory of its own, and uses the part of the pool that a healthy cluster leaves empty. */
  readonly isBorrowed?: true;
}

const SHARES = {
  requests: { fraction: 1 / 16, maxBytes: 64 * MIB },
  /** The frames that are arriving have the same limit as the requests. */
  arriving: { fraction: 1 / 16, maxBytes: 64 * MIB },
  responses: { fraction: 1 / 16, maxBytes: 96 * MIB },
  listings: { fraction: 1 / 16, maxBytes: 96 * MIB },
  sockets: { fraction: 1 / 8, maxBytes: 1024 * MIB },
  replication: { fraction: 1 / 16, maxBytes: 256 * MIB },
  compaction: { fraction: 1 / 8, maxBytes: 128 * MIB },
  remoteCache: { fraction: 1 / 8, maxBytes: 48 * MIB },
  largestRequest: { fraction: 1 / 4, isBorrowed: true },
  slowDisk: { fraction: 1 / 4, maxBytes: 256 * MIB, isBorrowed: true },
  connections: { fraction: 1 / 4, isBorrowed: true },
} satisfies Record<string, Share>;

type ShareName = keyof typeof SHARES;

/** A broker gets one thread of a kind for each of these amounts beyond `FIXED_BYTES`. A thread takes 10 to 25 MiB. */
const BYTES_PER_THREAD = { write: 96 * MIB, compression: 96 * MIB, network: 128 * MIB } as const;

const IDLE_CONNECTION_BYTES = 16 * 1024;
/** An entry takes a quarter of this while its listing is built, and four listings can be built at once. */
const BYTES_PER_LISTED_ENTRY = 1000;

export interface MemoryBudget {
  readonly source: 'key' | 'container' | 'default';
  /** For the whole node. */
  readonly totalBytes: number;
  /** The smallest total in which this node can keep its budget. */
  readonly minBytes: number;
  /** The number of brokers and services, which share the memory beyond `minBytes` equally. */
  readonly parts: number;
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
  readonly listingBytes: number;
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
  /** What the other shares leave of the budget. */
  readonly poolBytes: number;
  /** The limit for producers, groups and transactional ids. It exceeds `poolBytes` if a key says so, or nothing enforces the budget. */
  readonly stateBytes: number;
  /** The most groups or transactional ids in one response. */
  readonly listedEntries: number;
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
  const parts = brokers + services;
  const spareBytes = Math.floor(Math.max(0, totalBytes - minBytes) / parts);
  const brokerBytes = source === 'default' ? DEFAULT_BROKER_BYTES : FIXED_BYTES + MIN_SHARED_BYTES + spareBytes;
  const serviceBytes = source === 'default' ? DEFAULT_BROKER_BYTES : MIN_SERVICE_BYTES + spareBytes;
  const maxServiceBytes = MIN_SERVICE_BYTES + Math.max(0, totalBytes - minBytes);
  return { source, totalBytes, minBytes, parts, brokerBytes, serviceBytes, maxServiceBytes };
}

function shareOf({ brokerBytes }: MemoryBudget, name: ShareName): number {
  const { fraction, maxBytes = Number.POSITIVE_INFINITY }: Share = SHARES[name];
  return Math.min(maxBytes, Math.floor((brokerBytes - FIXED_BYTES) * fraction));
}

function poolBytesOf(budget: MemoryBudget, config: BrokerConfig): number {
  const names = (Object.keys(SHARES) as ShareName[]).filter(
    (name) => !('isBorrowed' in SHARES[name]) && (name !== 'remoteCache' || config.hasRemoteStorage),
  );
  return names.reduce((leftBytes, name) => leftBytes - shareOf(budget, name), budget.brokerBytes - FIXED_BYTES);
}

/** Says how to give each broker a pool of at least this size. */
export function poolAdvice(budget: MemoryBudget, config: BrokerConfig, poolBytes: number): string {
  if (budget.source === 'default' || config[STATE_BYTES] !== null) return raiseKeyText(STATE_BYTES, poolBytes);
  const growth = poolBytes / poolBytesOf(budget, config) - 1;
  const totalBytes =
    Math.max(budget.totalBytes, budget.minBytes) + budget.parts * growth * (budget.brokerBytes - FIXED_BYTES);
  if (budget.source === 'key') return raiseKeyText(MEMORY_BYTES, totalBytes);
  return `raise the container's memory limit to ${Math.ceil(totalBytes / MIB)} MiB`;
}

function raiseKeyText(name: string, bytes: number): string {
  const roundedBytes = Math.ceil(bytes / MIB) * MIB;
  return `raise ${name} to ${roundedBytes} (${mebibytesText(roundedBytes)})`;
}

/** `config` may include dynamic configs. */
export function memoryShares(budget: MemoryBudget, config: BrokerConfig): MemoryShares {
  const sharedBytes = budget.brokerBytes - FIXED_BYTES;
  const explicit = (name: BrokerNumberKey): number | null =>
    config.values.given.has(name) && config[name] >= 0 ? config[name] : null;
  const threads = (kind: keyof typeof BYTES_PER_THREAD): number =>
    Math.max(1, Math.floor(sharedBytes / BYTES_PER_THREAD[kind]));
  const queuedBytes = explicit('queued.max.request.bytes');
  // One such request can arrive while another is written. A permitted batch must fit, with room for the other partitions.
  const wantedBytes = Math.max(shareOf(budget, 'largestRequest'), config['message.max.bytes'] + MIB);
  const largestRequestBytes = Math.min(config.socketRequestMaxBytes, wantedBytes);
  const poolBytes = poolBytesOf(budget, config);
  const givenBytes = config[STATE_BYTES] ?? (budget.source === 'default' ? DEFAULT_STATE_BYTES : poolBytes);
  const stateBytes = givenBytes < 0 ? Number.POSITIVE_INFINITY : givenBytes;
  return {
    requestBytes: queuedBytes || shareOf(budget, 'requests'),
    largestRequestBytes: explicit('socket.request.max.bytes') ?? largestRequestBytes,
    pendingWriteBytes: queuedBytes ? 4 * queuedBytes : shareOf(budget, 'slowDisk'),
    responseBytes: shareOf(budget, 'responses'),
    listingBytes: shareOf(budget, 'listings'),
    socketBytes: shareOf(budget, 'sockets'),
    socketBuffers: {
      receiveBufferBytes: explicit('socket.receive.buffer.bytes') ?? undefined,
      sendBufferBytes: explicit('socket.send.buffer.bytes') ?? undefined,
    },
    connections:
      budget.source === 'default' || config.values.given.has('max.connections')
        ? Number.POSITIVE_INFINITY
        : Math.floor(shareOf(budget, 'connections') / IDLE_CONNECTION_BYTES),
    replicationBytes:
      explicit('replica.fetch.response.max.bytes') === null ? shareOf(budget, 'replication') : Number.POSITIVE_INFINITY,
    compactionBytes: explicit('log.cleaner.dedupe.buffer.size') ?? shareOf(budget, 'compaction'),
    remoteCacheBytes: explicit(REMOTE_READ_CACHE) ?? shareOf(budget, 'remoteCache'),
    poolBytes,
    stateBytes,
    listedEntries: Math.floor(Math.max(poolBytes, stateBytes) / BYTES_PER_LISTED_ENTRY),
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
  const { requestBytes, largestRequestBytes, responseBytes, compactionBytes, stateBytes } = memoryShares(
    budget,
    config,
  );
  return (
    `The memory budget is ${mebibytesText(budget.totalBytes)} (${SOURCES[budget.source]}). ` +
    `Per broker, pending requests get ${mebibytesText(requestBytes)}, responses ${mebibytesText(responseBytes)}, ` +
    `compaction ${mebibytesText(compactionBytes)} and client state ${Number.isFinite(stateBytes) ? mebibytesText(stateBytes) : 'no limit'}; ` +
    `the largest request is ${mebibytesText(largestRequestBytes)}`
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
    ['socket.request.max.bytes', (bytes) => bytes - shareOf(budget, 'largestRequest')],
    [
      'message.max.bytes',
      (bytes) => 2 * (Math.min(bytes, config.socketRequestMaxBytes) - shareOf(budget, 'largestRequest')),
    ],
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
