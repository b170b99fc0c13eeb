/**
 * The connections that a client or a node keeps to others (Kafka's NetworkClient): one for each address and purpose, opened
 * when it is asked for, shared by all who ask, and opened anew once it was lost.
 *
 * Invariants: at most one connection for an address and purpose exists or is being opened; `connect` settles when its
 * connection is disconnected or the client closes; a connection that opens after that is closed at once.
 */
import { addressText } from '../../base/address-text.ts';
import { KtsError } from '../../base/kts-error.ts';
import type { Deadline } from '../../runtime/deadline.ts';
import type { Runtime, TimerHandle } from '../../runtime/runtime.ts';
import type { Address } from '../address.ts';
import type { ChannelSecurity } from './channel-security.ts';
import { ClientLink } from './client-link.ts';
import { ConnectionStates, type ReconnectSettings } from './connection-states.ts';
import { type Link, LinkError, type NodeIdentity, type OpenLink, reasonOf } from './link.ts';
import { LinkTraffic } from './link-traffic.ts';

/** What a client's owner wants to hear of its connections. */
export interface ConnectionEvents<Node extends Address> {
  connected?(node: Node, durationMs: number): void;
  /** It could not be connected to, or (`isOver` false) has not answered for `slowMs` and is still waited for. */
  unreachable?(node: Node, error: unknown, isOver?: boolean): void;
  readonly slowMs?: number;
  disconnected?(node: Node, error: Error): void;
  /** A request was answered, or failed with the error. */
  requested?(node: Node, apiKey: number, durationMs: number, error: Error | null): void;
}

export interface NetworkClientOptions<Node extends Address> extends ReconnectSettings {
  readonly runtime: Runtime;
  readonly security: ChannelSecurity;
  readonly clientId: string;
  /** How long the answer may take that tells the node's versions. */
  readonly requestTimeoutMs: number;
  /** connections.max.idle.ms; without it connections stay. */
  readonly idleMs?: number;
  /** A connection that was lost is opened again without being asked for: whether the node refuses it is news. */
  readonly reconnectsAtOnce?: boolean;
  readonly events?: ConnectionEvents<Node>;
  readonly openLink?: OpenLink;
}

export interface ConnectOptions {
  /** Names a connection of its own, for requests that hold others up. */
  readonly purpose?: string;
  readonly deadline?: Deadline;
  /** Memory for the answers of this connection. */
  readonly allocate?: (bytes: number) => Buffer;
  /** Who has to be there. An open connection is shared without asking again. */
  readonly expected?: NodeIdentity;
}

interface NodeConnection<Node> {
  readonly key: string;
  readonly purpose: string;
  readonly node: Node;
  readonly opening: PromiseWithResolvers<Link>;
  link: Link | null;
  /** Why it ended, perhaps before it was known to be open. */
  ended: Error | null;
  /** The pause before it is opened. */
  delay: TimerHandle | null;
}

export class NetworkClient<Node extends Address = Address> {
  readonly traffic = new LinkTraffic();
  readonly #options: NetworkClientOptions<Node>;
  readonly #events: ConnectionEvents<Node>;
  readonly #states: ConnectionStates;
  readonly #connections = new Map<string, NodeConnection<Node>>();
  #closed: Error | null = null;

  constructor(options: NetworkClientOptions<Node>) {
    this.#options = options;
    this.#events = options.events ?? {};
    this.#states = new ConnectionStates(options, options.runtime.clock);
  }

  get isClosed(): boolean {
    return this.#closed !== null;
  }

  /** How long the address is still left alone after a failure; 0 when it may be tried, or is connected. */
  connectionDelayMs(node: Node): number {
    return this.#states.delayMs(addressText(node));
  }

  /** The open connection, if there is one. */
  connectionTo(node: Node, purpose = ''): Link | undefined {
    const link = this.#connections.get(purpose + addressText(node))?.link;
    return link?.isOpen ? link : undefined;
  }

  /** Opens or shares. Rejects with a LinkError that names the address. */
  connect(node: Node, options: ConnectOptions = {}): Promise<Link> {
    const { purpose = '' } = options;
    const key = purpose + addressText(node);
    const known = this.#connections.get(key);
    if (known !== undefined && known.link?.isOpen !== false) return known.opening.promise;
    if (this.#closed !== null) return Promise.reject(this.#closed);
    const opening = Promise.withResolvers<Link>();
    // The connection may be opened in advance, with no caller that waits for it.
    opening.promise.catch(() => {});
    const connection: NodeConnection<Node> = { key, purpose, node, opening, link: null, ended: null, delay: null };
    this.#connections.set(key, connection);
    this.#open(connection, options).catch(opening.reject);
    return opening.promise;
  }

  /** Ends a connection, or the attempt to open it: whatever waits for it fails with the cause. */
  disconnect(node: Node, cause: Error, purpose = ''): void {
    const connection = this.#connections.get(purpose + addressText(node));
    if (connection !== undefined) this.#end(connection, cause);
  }

  /** Ends all connections, and the attempts to open one. */
  disconnectAll(cause: Error): void {
    for (const connection of [...this.#connections.values()]) this.#end(connection, cause);
  }

  /** Ends all connections. Who connects later is refused with the cause. */
  close(cause: Error = new LinkError('the client is closed')): void {
    this.#closed = cause;
    this.disconnectAll(cause);
  }

  #end(connection: NodeConnection<Node>, cause: Error): void {
    this.#connections.delete(connection.key);
    connection.delay?.cancel();
    connection.opening.reject(cause);
    connection.link?.close();
  }

  #isKept(connection: NodeConnection<Node>): boolean {
    return this.#connections.get(connection.key) === connection;
  }

  async #open(connection: NodeConnection<Node>, options: ConnectOptions): Promise<void> {
    const delayMs = this.connectionDelayMs(connection.node);
    if (delayMs > 0) await this.#delay(connection, Math.min(delayMs, options.deadline?.leftMs ?? delayMs));
    const { clock } = this.#options.runtime;
    const sinceMs = clock.monotonicMs();
    const slow = this.#watchSlow(connection);
    let link: Link;
    try {
      link = await this.#openLink(connection, options);
    } catch (error) {
      this.#failed(connection, error);
      return;
    } finally {
      slow?.cancel();
    }
    this.#opened(connection, link, clock.monotonicMs() - sinceMs);
  }

  #delay(connection: NodeConnection<Node>, ms: number): Promise<void> {
    return new Promise((resolve) => {
      connection.delay = this.#options.runtime.timers.after(ms, resolve);
    });
  }

  #watchSlow(connection: NodeConnection<Node>): TimerHandle | undefined {
    const { slowMs } = this.#events;
    if (slowMs === undefined) return undefined;
    const say = () => {
      const error = new LinkError(`no answer for ${slowMs / 1000} s`);
      if (this.#isKept(connection)) this.#events.unreachable?.(connection.node, error, false);
    };
    return this.#options.runtime.timers.after(slowMs, say, { unref: true });
  }

  #openLink(connection: NodeConnection<Node>, { deadline, allocate, expected }: ConnectOptions): Promise<Link> {
    const { runtime, security, clientId, requestTimeoutMs, idleMs = -1, openLink = ClientLink.open } = this.#options;
    const { node } = connection;
    const text = addressText(node);
    const events = this.#events;
    return openLink({
      runtime,
      security,
      address: node,
      clientId,
      connectTimeoutMs: Math.min(this.#states.connectTimeoutMs(text), Math.max(1, deadline?.leftMs ?? Infinity)),
      requestTimeoutMs,
      idleMs,
      traffic: this.traffic,
      hungUp: this.#states.hungUp(text),
      expected,
      ...(allocate === undefined ? {} : { allocate }),
      onClosed: (error) => {
        connection.ended = error;
        if (connection.link !== null) this.#lost(connection, connection.link, error);
      },
      onRequest: (apiKey, durationMs, error) => events.requested?.(node, apiKey, durationMs, error),
    });
  }

  #opened(connection: NodeConnection<Node>, link: Link, durationMs: number): void {
    const { node, opening } = connection;
    if (!this.#isKept(connection)) {
      link.close();
      return;
    }
    connection.link = link;
    this.#states.connected(addressText(node));
    this.#events.connected?.(node, durationMs);
    opening.resolve(link);
    // It may have ended in the very turn in which it opened.
    if (connection.ended !== null) this.#lost(connection, link, connection.ended);
  }

  #failed(connection: NodeConnection<Node>, error: unknown): void {
    if (!this.#isKept(connection)) return;
    const { key, node, opening } = connection;
    this.#connections.delete(key);
    this.#states.failed(addressText(node));
    this.#events.unreachable?.(node, error);
    // A KtsError says that no connection can be made as the client is set up.
    const isKnown = error instanceof LinkError || error instanceof KtsError;
    opening.reject(isKnown ? error : new LinkError(reasonOf(error), { address: node, cause: error }));
  }

  #lost(connection: NodeConnection<Node>, link: Link, error: Error): void {
    const { key, purpose, node } = connection;
    this.#events.disconnected?.(node, error);
    if (!this.#isKept(connection)) return;
    this.#connections.delete(key);
    if (link.hasAnswered === false) this.#states.lostUnanswered(addressText(node));
    if (this.#options.reconnectsAtOnce) this.connect(node, { purpose }).catch(() => {});
  }
}
