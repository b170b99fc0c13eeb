/**
 * The active controller's soft state for each broker: its last heartbeat, its progress in the metadata log and its
 * controlled shutdown.
 *
 * Sessions use the monotonic clock. If this process was suspended for more than a quarter of the session timeout
 * (stopped, or the machine slept), every session is extended by that time, because brokers could not reach it. A
 * session starts with the first heartbeat after registration, or when a controller becomes active and finds the broker
 * unfenced. Registration alone does not start one.
 */
interface Session {
  readonly epoch: number;
  lastHeardMs: number;
  /** The last metadata offset that the broker has reported as applied. */
  metadataOffset: number;
  /**
   * The offset that all remaining brokers must apply before this broker may shut down, or -1 if it has not asked to.
   */
  controlledShutdownOffset: number;
}

export class HeartbeatTracker {
  readonly #sessionTimeoutMs: () => number;
  readonly #sessions = new Map<number, Session>();
  #lastTickMs: number | null = null;

  constructor(sessionTimeoutMs: () => number) {
    this.#sessionTimeoutMs = sessionTimeoutMs;
  }

  /** Forgets all brokers. Called when this controller gains or loses leadership. */
  reset(): void {
    this.#sessions.clear();
    this.#lastTickMs = null;
  }

  touch(brokerId: number, epoch: number, nowMs: number, metadataOffset = -1): void {
    const known = this.#sessions.get(brokerId);
    if (known !== undefined && known.epoch === epoch) {
      known.lastHeardMs = nowMs;
      known.metadataOffset = metadataOffset;
      return;
    }
    this.#sessions.set(brokerId, { epoch, lastHeardMs: nowMs, metadataOffset, controlledShutdownOffset: -1 });
  }

  /** Forgets a broker that was fenced, shut down, unregistered or replaced. */
  remove(brokerId: number): void {
    this.#sessions.delete(brokerId);
  }

  hasValidSession(brokerId: number, epoch: number, nowMs: number): boolean {
    const session = this.#sessions.get(brokerId);
    return session !== undefined && session.epoch === epoch && !this.#isExpired(session, nowMs);
  }

  #isExpired(session: Session, nowMs: number): boolean {
    return nowMs - session.lastHeardMs > this.#sessionTimeoutMs();
  }

  /** Called periodically with the expected time since the last call. Extends all sessions if much more has passed. */
  extendAfterPause(nowMs: number, expectedMs: number): void {
    const before = this.#lastTickMs;
    this.#lastTickMs = nowMs;
    if (before === null) return;
    const pausedMs = nowMs - before - expectedMs;
    if (pausedMs <= this.#sessionTimeoutMs() / 4) return;
    for (const session of this.#sessions.values())
      session.lastHeardMs = Math.min(nowMs, session.lastHeardMs + pausedMs);
  }

  /** Returns the longest-silent broker whose session has expired, among those that `candidate` accepts. */
  findStale(nowMs: number, candidate: (brokerId: number) => boolean): number | null {
    let stalest: number | null = null;
    let heardMs = Number.POSITIVE_INFINITY;
    for (const [brokerId, session] of this.#sessions) {
      if (session.lastHeardMs >= heardMs || !this.#isExpired(session, nowMs) || !candidate(brokerId)) continue;
      stalest = brokerId;
      heardMs = session.lastHeardMs;
    }
    return stalest;
  }

  /** Records only the first request's offset, so that later heartbeats do not delay the shutdown. */
  beginControlledShutdown(brokerId: number, offset: number): void {
    const session = this.#sessions.get(brokerId);
    if (session !== undefined && session.controlledShutdownOffset < 0) session.controlledShutdownOffset = offset;
  }

  isShuttingDown(brokerId: number): boolean {
    return this.controlledShutdownOffset(brokerId) >= 0;
  }

  controlledShutdownOffset(brokerId: number): number {
    return this.#sessions.get(brokerId)?.controlledShutdownOffset ?? -1;
  }

  metadataOffset(brokerId: number): number {
    return this.#sessions.get(brokerId)?.metadataOffset ?? -1;
  }
}
