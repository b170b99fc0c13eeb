/**
 * The server side of a node: named listeners, each with its own handler table, that share limits on connections and
 * memory. It admits new connections; `OpenConnections` closes those that must make room.
 */

import type { AssertionFailure } from '../../base/assert.ts';
import { Cooldown } from '../../base/cooldown.ts';
import { FramePool, LARGEST } from '../../base/frame-pool.ts';
import type { Logger } from '../../base/logger.ts';
import { counted } from '../../base/plural.ts';
import type {
  Connection,
  ListenerHandle,
  NetworkThreads,
  Runtime,
  ServerTls,
  SocketBufferSizes,
} from '../../runtime/runtime.ts';
import type { ConnectionRates } from '../quotas/connection-rates.ts';
import type { RequestThrottle } from '../quotas/request-throttle.ts';
import type { ApiTable } from './api-table.ts';
import type { FeatureVersions } from './api-versions.ts';
import type { Authenticator } from './authenticator.ts';
import { ClientTraffic } from './client-traffic.ts';
import { type ConnectionLimitOptions, ConnectionLimits, type PendingConnection } from './connection-limits.ts';
import type { ConnectionShared, RequestMemory } from './connection-shared.ts';
import { Dispatcher } from './dispatcher.ts';
import { FairMemory } from './fair-memory.ts';
import type { Interceptor } from './handler.ts';
import type { Handshakes } from './handshakes.ts';
import { ListingMemory } from './listing-memory.ts';
import { NetworkMetrics } from './network-metrics.ts';
import type { OldClients } from './old-clients.ts';
import { OpenConnections } from './open-connections.ts';
import type { RejectionLog } from './rejection-log.ts';
import type { RequestMetrics } from './request-metrics.ts';
import { ServerConnection } from './server-connection.ts';
import { SliceQueue } from './slice-queue.ts';
import { YieldedConnections } from './yielded-connections.ts';
import type { ZeroCopy } from './zero-copy.ts';

/** Applies to the requests and to the responses of a server without a memory budget. */
const DEFAULT_MEMORY_BYTES = 64 * 1024 * 1024;

/**
 * The memory limit for large authentication frames that are still arriving, across all connections. Most
 * authentications have none.
 */
const LOGIN_MEMORY_BYTES = 16 * 1024 * 1024;

/** The rest of the spare memory is left for its owner to grow into. */
const BORROWED_PART = 1 / 2;

export interface RequestServerOptions {
  readonly runtime: Pick<Runtime, 'clock' | 'timers' | 'sockets' | 'processMemory'>;
  readonly logger: Logger;
  readonly socketRequestMaxBytes: number;
  /** The memory limit for pending requests across all connections. */
  readonly queuedMaxRequestBytes?: number;
  /** Returns the memory that the node has no other use for at the moment. Arriving frames may borrow a part of it. */
  readonly spareBytes?: (() => number) | undefined;
  /** The memory limit for large responses that describe the cluster. */
  readonly listingBytes?: number;
  /** If absent, connections are not limited. */
  readonly limits?: ConnectionLimitOptions;
  /** A negative value disables the idle timeout. */
  readonly connectionsMaxIdleMs?: number;
  readonly backlog?: number;
  readonly socketBuffers?: SocketBufferSizes;
  /** See `ConnectionBudget`. */
  readonly budgetedConnections?: number;
  /** Called only at a limit of connections, which never closes a connection from another node. */
  readonly isFromNode?: (connection: ServerConnection) => boolean;
  /** Called for each ApiVersions request. */
  readonly features: () => FeatureVersions;
  /** If absent, request times are not measured. */
  readonly requestMetrics?: RequestMetrics;
  /** If absent, rejections are not recorded. */
  readonly rejections?: RejectionLog | undefined;
  /** If absent, the request versions that Kafka 4 removed close the connection. */
  readonly acceptsOldVersions?: boolean | undefined;
  /** If absent, the clients that send such versions are not recorded. */
  readonly oldClients?: OldClients | undefined;
  /** If absent, the server keeps its applications to itself. */
  readonly traffic?: ClientTraffic | undefined;
  /** If absent, all records are copied. */
  readonly zeroCopy?: ZeroCopy;
  /** If absent, clients have no quotas. */
  readonly throttle?: RequestThrottle;
  /** If absent, the connection creation rate is not limited. */
  readonly connectionRates?: ConnectionRates;
  /** Returns false if a new connection must be closed because the process is about to run out of file descriptors. */
  readonly hasDescriptor?: (isProtected: boolean) => boolean;
  readonly intercept?: Interceptor | undefined;
  /** Called when an assertion fails in a handler. The node must stop. */
  readonly onBug: (failure: AssertionFailure) => void;
}

export interface ListenerOptions {
  /** As in `listeners`, in upper case. */
  readonly name: string;
  /** An empty host binds all addresses. */
  readonly host: string;
  /** Port 0 picks a free port. */
  readonly port: number;
  readonly table: ApiTable;
  /**
   * `max.connections` counts only this listener's own connections, because brokers and controllers must always be able
   * to reach each other.
   */
  readonly isProtected?: boolean;
  /**
   * Returns the reply to a connection that starts with a four-letter command instead of a frame; the connection then
   * closes. Returns undefined for an unknown command.
   */
  readonly fourLetterReply?: (word: string) => string | undefined;
  /**
   * Determines a connection's principal before its first request is handled. If absent, every client is User:ANONYMOUS.
   */
  readonly authenticator?: Authenticator;
  /** Enables TLS. It is called for each connection, because certificates may change while the node runs. */
  readonly tls?: () => ServerTls;
  /** If absent, the event loop serves the listener's sockets. */
  readonly threads?: NetworkThreads | undefined;
}

export interface Listener {
  readonly name: string;
  readonly host: string;
  /** The port that was actually bound. */
  readonly port: number;
}

const NO_LIMITS: ConnectionLimitOptions = {
  maxConnections: Number.POSITIVE_INFINITY,
  maxConnectionsPerIp: Number.POSITIVE_INFINITY,
  perIpOverrides: new Map(),
};

const MAX_INDEX = 2 ** 31;
const SCRATCH_BYTES = 64 * 1024;

export class RequestServer {
  readonly metrics = new NetworkMetrics();
  readonly #limits: ConnectionLimits;
  /** Null until a listener uses TLS, so that a plaintext node does not load the code. */
  #handshakes: Handshakes | null = null;
  readonly #waitingWarnings = new Cooldown();
  readonly memory: RequestMemory;
  readonly #options: RequestServerOptions;
  readonly #pool: FramePool;
  readonly #shared: ConnectionShared;
  readonly #handles: ListenerHandle[] = [];
  readonly #connections: OpenConnections;
  #nextIndex = 0;
  #closing = false;
  #whenEmpty: (() => void) | null = null;

  constructor(options: RequestServerOptions) {
    this.#options = options;
    const requestBytes = options.queuedMaxRequestBytes ?? DEFAULT_MEMORY_BYTES;
    this.#pool = new FramePool(Math.min(LARGEST, requestBytes));
    this.memory = {
      requests: new FairMemory(requestBytes),
      arriving: new FairMemory(requestBytes, () => this.#borrowableBytes()),
      logins: new FairMemory(Math.min(LOGIN_MEMORY_BYTES, requestBytes / 4)),
    };
    this.#limits = new ConnectionLimits(options.limits ?? NO_LIMITS);
    this.#connections = new OpenConnections({
      runtime: options.runtime,
      logger: options.logger,
      metrics: this.metrics,
      limits: this.#limits,
      memories: [this.memory.arriving, this.memory.logins],
      budgetedConnections: options.budgetedConnections ?? Number.POSITIVE_INFINITY,
      isFromNode: options.isFromNode ?? (() => false),
      limited: ({ listenerName, clientAddress }, isRejected) => {
        if (isRejected) this.metrics.connectionsRefused++;
        const reason = 'the memory budget has no room for more connections';
        options.rejections?.connectionFailed('CONNECTION_LIMIT', listenerName, clientAddress, reason);
      },
      maxIdleMs: options.connectionsMaxIdleMs ?? -1,
      forget: (connection) => this.#forget(connection),
    });
    this.#shared = {
      maxRequestBytes: options.socketRequestMaxBytes,
      memory: this.memory,
      pool: this.#pool,
      scratch: Buffer.allocUnsafeSlow(SCRATCH_BYTES),
      metrics: this.metrics,
      logger: options.logger,
      rejections: options.rejections,
      traffic: options.traffic ?? new ClientTraffic(options.runtime.clock),
      clock: options.runtime.clock,
      yielded: new YieldedConnections(options.runtime),
      listings: new ListingMemory({
        limitBytes: options.listingBytes ?? DEFAULT_MEMORY_BYTES,
        pool: this.#pool,
        timers: options.runtime.timers,
        logger: options.logger,
      }),
      zeroCopy: options.zeroCopy ?? null,
      responseBytes: 0,
      splitResponses: 0,
      lastRead: null,
      identified: (connection) => this.#connections.budget.identified(connection),
      touched: (connection) => this.#connections.touch(connection),
      crowded: () => this.#connections.makeRoomLater(),
      closed: (connection) => this.#forget(connection),
    };
  }

  /** The open connections. */
  get connections(): ReadonlySet<ServerConnection> {
    return this.#connections.all;
  }

  /** The number of connections that are open, in a handshake or waiting for a slot. */
  get socketCount(): number {
    return this.#limits.count + this.#limits.waitingCount;
  }

  /** Bytes of large responses that clients have not read yet. */
  get responseBytes(): number {
    return this.#shared.responseBytes;
  }

  /** The number of responses whose records are still being sent from their files. */
  get splitResponses(): number {
    return this.#shared.splitResponses;
  }

  /** The limits may change while the node runs: waiting connections are admitted, and excess connections are closed. */
  set limits(limits: ConnectionLimitOptions) {
    this.#limits.options = limits;
    this.#connections.closeExcess();
  }

  /** Opens a listener; rejects with the socket's error (EADDRINUSE, EACCES, ENOTFOUND…). */
  async listen(options: ListenerOptions): Promise<Listener> {
    const dispatcher = new Dispatcher({
      runtime: this.#options.runtime,
      table: options.table,
      features: this.#options.features,
      pool: this.#pool,
      slices: new SliceQueue(this.#options.runtime),
      logger: this.#options.logger,
      metrics: this.metrics,
      requestMetrics: this.#options.requestMetrics ?? null,
      throttle: this.#options.throttle ?? null,
      rejections: this.#options.rejections,
      acceptsOldVersions: this.#options.acceptsOldVersions ?? false,
      oldClients: this.#options.oldClients,
      intercept: this.#options.intercept,
      onBug: this.#options.onBug,
    });
    const { host, port, threads } = options;
    const { backlog } = this.#options;
    const tls = options.tls === undefined ? {} : { tls: true };
    if (options.tls !== undefined && this.#handshakes === null) await this.prepareTls();
    const handle = await this.#options.runtime.sockets.listen(
      { host, port, threads, ...this.#options.socketBuffers, ...(backlog === undefined ? {} : { backlog }), ...tls },
      (connection) => this.#arrive(connection, options, dispatcher),
    );
    if (options.isProtected) this.#connections.protectedListeners.add(options.name);
    this.metrics.listeners.set(options.name, { connectionsAccepted: 0, connectionsClosed: 0 });
    this.#handles.push(handle);
    this.#connections.startIdleTimer();
    return { name: options.name, host: handle.host, port: handle.port };
  }

  /** Preloads the TLS code, so that a TLS listener opens without delay. */
  async prepareTls(): Promise<void> {
    const { runtime, logger, rejections } = this.#options;
    const { Handshakes } = await import('./handshakes.ts');
    this.#handshakes ??= new Handshakes(runtime, logger, () => this.#limits.waitingCount, rejections);
  }

  /** Stops accepting connections. Open connections continue. */
  async stopAccepting(): Promise<void> {
    await Promise.all(this.#handles.splice(0).map((handle) => handle.close()));
  }

  /**
   * Stops accepting and reading, sends the responses of all started requests, and then closes the connections.
   * Connections that are still open after `graceMs` are destroyed.
   */
  async close(graceMs: number): Promise<void> {
    this.#closing = true;
    this.#connections.stopTimers();
    this.#limits.rejectWaiting('the node is stopping');
    this.#handshakes?.close();
    await this.stopAccepting();
    for (const connection of [...this.connections]) connection.finish();
    if (this.connections.size === 0) return;
    await new Promise<void>((resolve) => {
      const timer = this.#options.runtime.timers.after(graceMs, () => {
        const open = counted(this.connections.size, 'connection');
        const cause = 'a request is still running, or a client is not reading its responses';
        if (graceMs > 0) this.#options.logger.info(`Closing ${open} after waiting ${graceMs} ms: ${cause}`);
        for (const connection of [...this.connections]) connection.destroy();
      });
      this.#whenEmpty = () => {
        timer.cancel();
        resolve();
      };
    });
  }

  #borrowableBytes(): number {
    const { spareBytes, runtime } = this.#options;
    if (spareBytes === undefined) return 0;
    const ofProcess = runtime.processMemory?.();
    const freeBytes = ofProcess ? Math.max(0, ofProcess.limitBytes - ofProcess.usedBytes) : Number.POSITIVE_INFINITY;
    return BORROWED_PART * Math.min(spareBytes(), freeBytes);
  }

  #arrive(connection: Connection, listener: ListenerOptions, dispatcher: Dispatcher): void {
    this.#shared.yielded.accepted();
    if (this.#options.hasDescriptor?.(listener.isProtected ?? false) === false) {
      this.metrics.connectionsRefused++;
      this.#recordLimit(connection, listener, 'the process is running out of file descriptors');
      connection.destroy();
      return;
    }
    const rates = this.#options.connectionRates;
    if (rates === undefined || !rates.isSet) {
      this.#accept(connection, listener, dispatcher);
      return;
    }
    let isGone = false;
    connection.pause();
    connection.onClose(() => {
      isGone = true;
    });
    rates.admit({
      listener: listener.name,
      address: connection.remoteAddress,
      isProtected: listener.isProtected ?? false,
      enter: () => {
        if (!isGone) this.#accept(connection, listener, dispatcher, true);
      },
      rejectConnection: (reason) => this.#reject(connection, listener, reason),
    });
  }

  #recordLimit({ remoteAddress }: Connection, { name }: ListenerOptions, reason: string): void {
    this.#options.rejections?.connectionFailed('CONNECTION_LIMIT', name, remoteAddress, reason);
  }

  #reject(connection: Connection, listener: ListenerOptions, reason: string): void {
    this.#recordLimit(connection, listener, reason);
    this.metrics.connectionsRefused++;
    if (!this.#closing) this.#options.logger.info(reason);
    connection.destroy();
  }

  /** `isHeld` is true if the connection was paused while it waited for the rate limit. */
  #accept(connection: Connection, listener: ListenerOptions, dispatcher: Dispatcher, isHeld = false): void {
    const rejectConnection = (reason: string): void => this.#reject(connection, listener, reason);
    if (this.#closing) {
      rejectConnection('the node is stopping');
      return;
    }
    const pending: PendingConnection = {
      listener: listener.name,
      address: connection.remoteAddress,
      isProtected: listener.isProtected ?? false,
      enter: () => this.#open(connection, listener, dispatcher),
      rejectConnection,
    };
    if (!this.#limits.admit(pending)) {
      if (isHeld && listener.tls === undefined) connection.resume();
      return;
    }
    // The client's data stays in the kernel until the connection is admitted.
    connection.pause();
    connection.onClose(() => this.#limits.forget(pending));
    pending.enter = () => {
      this.#open(connection, listener, dispatcher);
      if (listener.tls === undefined) connection.resume();
    };
    this.#recordLimit(connection, listener, 'max.connections is reached');
    this.#warnOfWaiting(listener.name);
    this.#connections.makeRoomLater();
  }

  #warnOfWaiting(listener: string): void {
    if (!this.#waitingWarnings.permits(this.#options.runtime.clock.monotonicMs())) return;
    this.#options.logger.warn(
      `New connections on listener ${listener} are waiting: max.connections is reached (${this.#limits.count} are open)`,
    );
  }

  #open(connection: Connection, listener: ListenerOptions, dispatcher: Dispatcher): void {
    if (listener.tls === undefined) {
      this.#serve(connection, listener, dispatcher);
      return;
    }
    const release = (): void => this.#limits.release(listener.name, connection.remoteAddress);
    this.#handshakes?.start({
      connection,
      listenerName: listener.name,
      tls: listener.tls,
      done: (secured) => {
        if (!this.#closing) {
          this.#serve(secured, listener, dispatcher);
          return;
        }
        secured.destroy();
        release();
      },
      failed: release,
    });
  }

  #serve(connection: Connection, listener: ListenerOptions, dispatcher: Dispatcher): void {
    this.metrics.connectionsAccepted++;
    this.metrics.connectionsOpen++;
    const ofListener = this.metrics.listeners.get(listener.name);
    if (ofListener !== undefined) ofListener.connectionsAccepted++;
    const index = this.#nextIndex;
    this.#nextIndex = (index + 1) % MAX_INDEX;
    const local = `${connection.localAddress}:${connection.localPort}`;
    const serverConnection = new ServerConnection({
      connection,
      dispatcher,
      shared: this.#shared,
      listenerName: listener.name,
      connectionId: `${local}-${connection.remoteAddress}:${connection.remotePort}-${index}`,
      fourLetterReply: listener.fourLetterReply,
      authenticator: listener.authenticator,
    });
    this.#connections.add(serverConnection);
  }

  #forget(connection: ServerConnection): void {
    if (!this.#connections.delete(connection)) return;
    this.metrics.connectionsOpen--;
    const ofListener = this.metrics.listeners.get(connection.listenerName);
    if (ofListener !== undefined) ofListener.connectionsClosed++;
    if (this.#shared.lastRead === connection) this.#shared.lastRead = null;
    this.#limits.release(connection.listenerName, connection.clientAddress);
    if (this.connections.size === 0) this.#whenEmpty?.();
  }
}
