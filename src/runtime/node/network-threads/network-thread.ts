/** The event loop's handle on one network thread: starts it, gives it sockets, and routes its reports to their connections. */
import type { Socket } from 'node:net';
import type { Worker } from 'node:worker_threads';
import { killIfBlockedAtExit } from '../../process/blocked-exit.ts';
import type { ServerTls } from '../../runtime.ts';
import { startThread } from '../../threads/thread.ts';
import type { Ends } from '../node-connection.ts';
import { socketShare } from '../socket-budget.ts';
import { truncationCount } from '../truncation-count.ts';
import { newRingMemory } from './byte-ring.ts';
import { Mailbox } from './mailbox.ts';
import type { Command, Report, ThreadData } from './messages.ts';
import { type ConnectionThread, ThreadConnection } from './thread-connection.ts';

/** A thread that has not closed a destroyed connection after this long is waiting for a disk that hangs. */
const BLOCKED_MS = 2000;

/** A listener's current TLS settings. A thread gets each object once, and builds one context from it. */
export interface ListenerTls {
  readonly listener: number;
  readonly tls: ServerTls;
}

export interface ThreadEvents {
  /** The thread's last connection has closed. */
  readonly idle: () => void;
  /** `error` is null after `stop`. */
  readonly exited: (error: Error | null, droppedConnections: number) => void;
}

export class NetworkThread implements ConnectionThread {
  readonly mailbox: Mailbox<Command, Report>;
  /** Resolves once the thread is running, or has exited. */
  readonly started: Promise<void>;
  sendfileObstacle: string | null = null;
  /** Sockets that are waiting for the thread to start. */
  waiting = 0;
  readonly #worker: Worker;
  readonly #events: ThreadEvents;
  readonly #connections = new Map<number, ThreadConnection>();
  readonly #certificates = new Map<number, ServerTls>();
  readonly #start = Promise.withResolvers<void>();
  #nextId = 0;
  #isUsable = true;

  /** Throws if the thread cannot be created. */
  constructor(events: ThreadEvents) {
    const data: ThreadData = {
      commandMemory: newRingMemory(),
      reportMemory: newRingMemory(),
      truncations: truncationCount(),
      socketShare: socketShare(),
    };
    this.#events = events;
    this.#worker = startThread('runtime/node/network-threads/network-worker', data);
    this.started = this.#start.promise;
    this.mailbox = new Mailbox({
      port: this.#worker,
      outgoing: data.commandMemory,
      incoming: data.reportMemory,
      receive: (report) => this.#receive(report),
    });
    const stopWatching = killIfBlockedAtExit(() => this.#isBlocked);
    let failure: Error | null = null;
    this.#worker.on('error', (error: Error) => {
      failure = error;
    });
    // Until it has exited, a failing thread may still use the descriptors of its ranges.
    this.#worker.on('exit', (code) => {
      stopWatching();
      this.#exited(failure ?? (this.#isUsable ? new Error(`the thread exited with code ${code}`) : null));
    });
  }

  get load(): number {
    return this.#connections.size + this.waiting;
  }

  get isUsable(): boolean {
    return this.#isUsable;
  }

  /** Moves a socket that has not been read to the thread. Throws, and leaves it alone, if it cannot be transferred. */
  adopt(socket: Socket, ends: Ends, secured: ListenerTls | null): ThreadConnection {
    if (secured !== null && this.#certificates.get(secured.listener) !== secured.tls) {
      this.#certificates.set(secured.listener, secured.tls);
      this.mailbox.post(['certificates', secured.listener, secured.tls]);
    }
    const id = this.#nextId++;
    this.mailbox.transfer(['adopt', id, socket, secured?.listener ?? null], socket);
    const connection = new ThreadConnection(id, this, ends, secured !== null);
    this.#connections.set(id, connection);
    this.#worker.ref();
    return connection;
  }

  /** Like a socket, a thread keeps the process alive only while it has connections. */
  checkIdle(): void {
    if (this.load > 0 || !this.#isUsable) return;
    this.#worker.unref();
    this.#events.idle();
  }

  stop(): void {
    this.#isUsable = false;
    void this.#worker.terminate();
  }

  get #isBlocked(): boolean {
    const beforeMs = performance.now() - BLOCKED_MS;
    return [...this.#connections.values()].some(({ destroyedMs }) => destroyedMs !== null && destroyedMs < beforeMs);
  }

  #receive(report: Report): void {
    if (report[0] === 'ready') this.#start.resolve();
    else if (report[0] === 'sendfile') this.sendfileObstacle = report[1];
    else this.#connections.get(report[1])?.receive(report);
    if (report[0] !== 'closed') return;
    this.#connections.delete(report[1]);
    this.checkIdle();
  }

  #exited(error: Error | null): void {
    this.#isUsable = false;
    this.#start.resolve();
    const dropped = [...this.#connections.values()];
    this.#connections.clear();
    for (const connection of dropped) connection.abandon(new Error('its network thread has failed', { cause: error }));
    this.#events.exited(error, dropped.length);
  }
}
