/**
 * One side of the channel between the event loop and a network thread. The messages posted in one turn travel together,
 * in order, and their bytes go through a ring in shared memory.
 *
 * Waiting for the end of the turn also keeps the receiver fair. Node delivers up to 1,000 messages in a row, so a peer
 * that got its responses at once could keep the receiver from its timers and its other sockets.
 */
import type { MessagePort, Transferable, Worker } from 'node:worker_threads';
import { nodeTimers } from '../node-timers.ts';
import { ByteRing } from './byte-ring.ts';

type Batch<Message> = readonly [ringEnd: number, messages: readonly Message[]];

type Port = Worker | MessagePort;

export interface MailboxOptions<In> {
  readonly port: Port;
  readonly outgoing: SharedArrayBuffer;
  readonly incoming: SharedArrayBuffer;
  /** The message's bytes in the incoming ring are valid until this returns. */
  readonly receive: (message: In) => void;
}

export class Mailbox<Out, In> {
  readonly outgoing: ByteRing;
  readonly incoming: ByteRing;
  readonly #port: Port;
  #messages: Out[] = [];
  #isScheduled = false;

  constructor({ port, outgoing, incoming, receive }: MailboxOptions<In>) {
    this.#port = port;
    this.outgoing = new ByteRing(outgoing);
    this.incoming = new ByteRing(incoming);
    port.on('message', ([ringEnd, messages]: Batch<In>) => {
      for (const message of messages) receive(message);
      this.incoming.release(ringEnd);
    });
  }

  /** The last message, if it has not been sent yet. */
  get last(): Out | undefined {
    return this.#messages.at(-1);
  }

  replaceLast(message: Out): void {
    this.#messages[this.#messages.length - 1] = message;
  }

  /** Leaves the message for the next `post` or `flush` to send. */
  add(message: Out): void {
    this.#messages.push(message);
  }

  /** Sends the message at the end of the turn. */
  post(message: Out): void {
    this.add(message);
    if (this.#isScheduled) return;
    this.#isScheduled = true;
    nodeTimers.soon(this.#endTurn);
  }

  /** Sends the message now, and with it the ownership of `transferred`. Throws if that cannot be transferred. */
  transfer(message: Out, transferred: object): void {
    this.flush();
    this.#send([message], [transferred as Transferable]);
  }

  /** All bytes in the outgoing ring must belong to a message that has been added. */
  flush(): void {
    const messages = this.#messages;
    if (messages.length === 0) return;
    this.#messages = [];
    this.#send(messages, []);
  }

  #send(messages: readonly Out[], transferred: Transferable[]): void {
    this.#port.postMessage([this.outgoing.end, messages] satisfies Batch<Out>, transferred);
  }

  readonly #endTurn = (): void => {
    this.#isScheduled = false;
    this.flush();
  };
}
