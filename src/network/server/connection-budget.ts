/**
 * Keeps a server's connections within the number that its memory budget has room for. A connection beyond that number is read until
 * it has identified itself, because only that shows whether it comes from another node. A client then waits for a place, as with
 * `max.connections`.
 *
 * Invariant: an admitted connection is closed only if it is idle, is not from a node, and its owner or address has most connections.
 */
import { Cooldown } from '../../base/cooldown.ts';
import type { Logger } from '../../base/logger.ts';
import type { Clock } from '../../runtime/runtime.ts';
import { applicationKey } from './application.ts';
import { ownerOf } from './owner.ts';
import type { ServerConnection } from './server-connection.ts';

/** The connections beyond the budget: those that wait, and those of other nodes. */
export const MAX_EXTRA_CONNECTIONS = 256;
/** Twice the default interval between a consumer's heartbeats. */
const IDLE_MS = 10_000;
/** The part of the budget that is freed at once, which keeps the search rare. */
const CLOSED_PART = 1 / 50;

export interface ConnectionBudgetOptions {
  readonly limit: number;
  /** All open connections, including those that wait. */
  readonly connections: ReadonlySet<ServerConnection>;
  readonly clock: Clock;
  readonly logger: Logger;
  readonly isFromNode: (connection: ServerConnection) => boolean;
  /** Must close the connection, and delete it at once. */
  readonly close: (connection: ServerConnection) => void;
  /** Called for each client that has to wait, and for each connection that finds no room to wait. */
  readonly limited: (connection: ServerConnection, isRejected: boolean) => void;
}

interface Names {
  readonly owner: string | null;
  readonly application: string;
}

interface Majority {
  readonly name: string;
  readonly connections: readonly ServerConnection[];
}

export class ConnectionBudget {
  readonly #options: ConnectionBudgetOptions;
  /** Oldest first. A connection that has identified itself is muted, and has the function that unmutes it. */
  readonly #waiting = new Map<ServerConnection, (() => void) | null>();
  /** Naming all connections for each search would block the node for too long. */
  readonly #names = new WeakMap<ServerConnection, Names>();
  readonly #warnings = new Cooldown();

  constructor(options: ConnectionBudgetOptions) {
    this.#options = options;
  }

  get waitingCount(): number {
    return this.#waiting.size;
  }

  added(connection: ServerConnection): void {
    const { connections, limit, limited, close } = this.#options;
    if (connections.size <= limit) return;
    this.#waiting.set(connection, null);
    if (this.#waiting.size === 1) this.makeRoom();
    if (connections.size <= limit + MAX_EXTRA_CONNECTIONS) return;
    // A connection that has not identified itself may come from a node, and the oldest one's client has most likely given up.
    const clients = this.#waiting.keys().filter((waiting) => this.#waiting.get(waiting) !== null);
    const [oldest = connection] = Iterator.concat(clients, this.#waiting.keys());
    limited(oldest, true);
    close(oldest);
  }

  /** Called when a connection's user or client id has become known. */
  identified(connection: ServerConnection): void {
    this.#names.delete(connection);
    if (this.#waiting.get(connection) !== null || connection.loginTurn !== null) return;
    if (this.#options.isFromNode(connection)) this.#waiting.delete(connection);
    else {
      this.#waiting.set(connection, connection.mute(false));
      this.#options.limited(connection, false);
    }
  }

  deleted(connection: ServerConnection): void {
    const { connections, limit } = this.#options;
    this.#waiting.delete(connection);
    for (const [next, unmute] of this.#waiting) {
      if (connections.size - this.#waiting.size >= limit) return;
      this.#waiting.delete(next);
      unmute?.();
    }
  }

  /** Closes the longest-idle connections of the owner or the address that has most connections. Clients reconnect when they need to. */
  makeRoom(): void {
    if (this.#waiting.size === 0) return;
    const { connections, limit, clock, isFromNode, close } = this.#options;
    const admitted = [...connections].filter((connection) => !this.#waiting.has(connection));
    const majority = findMajority(admitted, (connection) => this.#names.getOrInsertComputed(connection, namesOf));
    const nowMs = clock.monotonicMs();
    if (this.#warnings.permits(nowMs)) this.#warn(majority);
    const idle = (majority?.connections ?? [])
      .filter((open) => nowMs - open.lastActiveMs >= IDLE_MS && !open.isInUse && !isFromNode(open))
      .sort((a, b) => a.lastActiveMs - b.lastActiveMs);
    const count = Math.max(connections.size - limit, Math.ceil(limit * CLOSED_PART));
    for (const connection of idle.slice(0, count)) close(connection);
  }

  #warn(majority: Majority | undefined): void {
    const room = `The memory budget has room for ${this.#options.limit} connections`;
    this.#options.logger.warn(
      majority === undefined
        ? `${room}, so new clients wait. No client or address has most of them. Raise the budget`
        : `${room}, and ${majority.connections.length} come from ${majority.name}. Closing its idle ones to admit new clients. ` +
            'Check whether it leaks connections, or raise the budget',
    );
  }
}

function namesOf({ principal, clientAddress, clientId }: ServerConnection): Names {
  return { owner: ownerOf(principal, clientId), application: applicationKey(principal, clientAddress, clientId) };
}

/** An application has one address, so it only narrows an address's majority, and spares the other clients there. */
function findMajority(connections: readonly ServerConnection[], names: typeof namesOf): Majority | undefined {
  const by = (nameOf: (connection: ServerConnection) => string | null): Majority | undefined => {
    for (const [name, own] of Map.groupBy(connections, nameOf)) {
      if (name !== null && 2 * own.length > connections.length) return { name, connections: own };
    }
    return undefined;
  };
  const address = by(({ clientAddress }) => clientAddress);
  return by((open) => names(open).owner) ?? (address && by((open) => names(open).application)) ?? address;
}
