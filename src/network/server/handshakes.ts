/**
 * The TLS handshakes of new connections. Bounds: each is over in time, and only so many are underway at once; further
 * connections wait, and cost a socket each. Where connections wait, those whose client lets a handshake hang are ended
 * sooner, so that half-open ones hold up no others.
 */
import { causeText, type Logger } from '../../base/logger.ts';
import type { Connection, Runtime, ServerTls, TimerHandle } from '../../runtime/runtime.ts';

/** A client in Java on a busy machine takes more than ten seconds for its first one. Kafka sets no limit. */
const TIME_LIMIT_MS = 30_000;
/** The time that a handshake has for certain: several round trips around the world. */
const PATIENCE_MS = 2000;
const MAX_UNDERWAY = 1000;
const MAX_WAITING = 10_000;
const LOOK_EVERY_MS = 500;

export interface Handshake {
  /** As it was accepted. */
  readonly connection: Connection;
  readonly listenerName: string;
  /** Asked when the handshake begins, since certificates may change while the node runs. */
  readonly tls: () => ServerTls;
  readonly done: (secured: Connection) => void;
  /** Always called when `done` is not. */
  readonly failed: () => void;
}

export class Handshakes {
  readonly #runtime: Pick<Runtime, 'clock' | 'timers'>;
  readonly #logger: Logger;
  readonly #shutOut: () => number;
  /** Each with the time of its beginning, oldest first. */
  readonly #underway = new Map<Handshake, number>();
  readonly #waiting = new Set<Handshake>();
  /** Those that took too long. Their errors look as if the clients had left. */
  readonly #ended = new WeakSet<Handshake>();
  #timer: TimerHandle | null = null;

  /** `shutOut` counts the connections that wait for others to end, because `max.connections` is reached. */
  constructor(runtime: Pick<Runtime, 'clock' | 'timers'>, logger: Logger, shutOut: () => number) {
    this.#runtime = runtime;
    this.#logger = logger;
    this.#shutOut = shutOut;
  }

  start(handshake: Handshake): void {
    if (this.#underway.size < MAX_UNDERWAY) {
      this.#begin(handshake);
      return;
    }
    if (this.#waiting.size >= MAX_WAITING) {
      this.#say(handshake, `${MAX_WAITING} others wait already`);
      handshake.connection.destroy();
      handshake.failed();
      return;
    }
    this.#waiting.add(handshake);
    handshake.connection.onClose(() => {
      if (this.#waiting.delete(handshake)) handshake.failed();
    });
  }

  /** Ends all of them, because the node stops. */
  close(): void {
    this.#timer?.cancel();
    this.#timer = null;
    for (const { connection } of [...this.#waiting, ...this.#underway.keys()]) connection.destroy();
  }

  #begin(handshake: Handshake): void {
    this.#underway.set(handshake, this.#runtime.clock.monotonicMs());
    this.#secure(handshake).then(
      (secured) => {
        this.#left(handshake);
        handshake.done(secured);
      },
      (error: unknown) => {
        this.#left(handshake);
        const hasLeft = (error as { code?: unknown }).code === 'ECONNRESET';
        // Programs that watch a port connect and leave.
        if (this.#ended.has(handshake)) this.#say(handshake, 'it took too long');
        else if (!hasLeft) this.#say(handshake, causeText(error));
        handshake.failed();
      },
    );
    this.#timer ??= this.#lookLater();
  }

  async #secure({ connection, tls }: Handshake): Promise<Connection> {
    if (connection.startTls === undefined) throw new TypeError('the listener was not opened for TLS');
    return connection.startTls(tls());
  }

  #left(handshake: Handshake): void {
    this.#underway.delete(handshake);
    for (const next of this.#waiting) {
      this.#waiting.delete(next);
      this.#begin(next);
      return;
    }
  }

  #lookLater(): TimerHandle {
    return this.#runtime.timers.after(LOOK_EVERY_MS, () => this.#endSlow(), { unref: true });
  }

  #endSlow(): void {
    const nowMs = this.#runtime.clock.monotonicMs();
    let toAdmit = this.#waiting.size + this.#shutOut();
    for (const [handshake, startedMs] of this.#underway) {
      const limitMs = toAdmit > 0 ? PATIENCE_MS : TIME_LIMIT_MS;
      if (nowMs - startedMs < limitMs) break;
      toAdmit--;
      this.#ended.add(handshake);
      handshake.connection.destroy();
    }
    this.#timer = this.#underway.size === 0 ? null : this.#lookLater();
  }

  #say({ connection, listenerName }: Handshake, reason: string): void {
    this.#logger.info(
      `Failed authentication with /${connection.remoteAddress} on listener ${listenerName} (SSL handshake failed: ${reason})`,
    );
  }
}
