/**
 * Passes the bytes that a network thread has received to the event loop. Each batch of messages costs the event loop as
 * much as a small request, so bytes are held back while it could do nothing with them, or while more are arriving.
 */
import { nodeTimers } from '../node-timers.ts';
import { joined } from './byte-ring.ts';
import type { Mailbox } from './mailbox.ts';
import type { Command, Report } from './messages.ts';

/** After this much, the event loop gets the bytes at once, so that both threads work at the same time. */
export const FLUSH_BYTES = 256 * 1024;
/** A turn that has read this much is likely to be followed by another, so its frames wait for that one. */
export const BULK_BYTES = 16 * 1024;
/** The event loop gets incomplete frames after this long, because it rejects invalid sizes and tracks idle connections. */
export const INCOMPLETE_MS = 10;

export class InputSender {
  readonly #mailbox: Mailbox<Report, Command>;
  #unsentBytes = 0;
  #turnBytes = 0;
  #isScheduled = false;
  #hasTimer = false;

  constructor(mailbox: Mailbox<Report, Command>) {
    this.#mailbox = mailbox;
  }

  /** `isNeeded` is false if the event loop could only wait for more of the connection's bytes. */
  send(id: number, bytes: Uint8Array, isNeeded: boolean): void {
    if (this.#mailbox.last === undefined) this.#unsentBytes = 0;
    this.#add(id, bytes);
    this.#unsentBytes += bytes.length;
    this.#turnBytes += bytes.length;
    if (this.#unsentBytes >= FLUSH_BYTES) this.#mailbox.flush();
    else if (isNeeded) this.#sendAfterTurn();
    else this.#sendAfterDelay();
  }

  #add(id: number, bytes: Uint8Array): void {
    const mailbox = this.#mailbox;
    let payload = mailbox.outgoing.put(bytes);
    while (payload === null) {
      // The event loop takes all bytes in the ring whatever the state of their connections, so the wait is short.
      mailbox.flush();
      mailbox.outgoing.waitForRoom(bytes.length);
      payload = mailbox.outgoing.put(bytes);
    }
    const { last } = mailbox;
    const both = last?.[0] === 'data' && last[1] === id ? joined(last[2], payload) : null;
    if (both === null) mailbox.add(['data', id, payload]);
    else mailbox.replaceLast(['data', id, both]);
  }

  #sendAfterTurn(): void {
    if (this.#isScheduled) return;
    this.#isScheduled = true;
    nodeTimers.soon(this.#endTurn);
  }

  readonly #endTurn = (): void => {
    const isBulk = this.#turnBytes >= BULK_BYTES;
    this.#turnBytes = 0;
    this.#isScheduled = false;
    if (isBulk && this.#mailbox.last !== undefined) this.#sendAfterTurn();
    else this.#mailbox.flush();
  };

  #sendAfterDelay(): void {
    if (this.#hasTimer) return;
    this.#hasTimer = true;
    nodeTimers.after(INCOMPLETE_MS, () => {
      this.#hasTimer = false;
      this.#mailbox.flush();
    });
  }
}
