/**
 * A real connection of a test node. As with TCP, a cut link or a frozen node loses nothing: data and the close wait, in
 * order, and continue afterwards. The socket is not read meanwhile, so the kernel's buffers bound what waits.
 */
import { releaseRanges } from '../../../runtime/file-ranges.ts';
import type { Connection, FileSending, ServerTls } from '../../../runtime/runtime.ts';
import type { NodeProcess } from './node-process.ts';

/** The path between the two ends of a connection. */
export interface Link {
  isCut(): boolean;
  /** Whether the peer may send to this port at all. */
  isAllowed(): boolean;
  /** Calls `run` once, after the next change of the network. */
  afterChange(run: () => void): void;
}

export class GatedConnection implements Connection {
  readonly remoteAddress: string;
  readonly remotePort: number;
  readonly localAddress: string;
  readonly localPort: number;
  readonly peerCertificate?: Uint8Array;
  readonly isEncrypted: boolean;
  readonly startTls?: (tls: ServerTls) => Promise<Connection>;
  readonly fileSending: FileSending | undefined;
  readonly #real: Connection;
  readonly #owner: NodeProcess;
  readonly #link: Link;
  /** What would have crossed the link in either direction since it was cut. */
  readonly #stalled: (() => void)[] = [];
  /** Input and output that are stalled, or held by the process. */
  #waiting = 0;
  #isPausedByOwner = false;
  #isPaused = false;
  #isDestroyed = false;

  constructor(real: Connection, owner: NodeProcess, link: Link, sendsFiles = false) {
    this.#real = real;
    this.#owner = owner;
    this.#link = link;
    this.remoteAddress = real.remoteAddress;
    this.remotePort = real.remotePort;
    this.localAddress = real.localAddress;
    this.localPort = real.localPort;
    this.isEncrypted = real.isEncrypted === true;
    if (real.peerCertificate !== undefined) this.peerCertificate = real.peerCertificate;
    this.fileSending = sendsFiles && real.fileSending ? this.#gated(real.fileSending) : undefined;
    const { startTls } = real;
    if (startTls !== undefined) {
      this.startTls = async (tls) => {
        await new Promise<void>((resolve) => this.#cross(resolve, false));
        return owner.outcomeOf(startTls(tls).then((secured) => new GatedConnection(secured, owner, link)));
      };
    }
    real.onClose(owner.own(() => real.destroy()));
  }

  get bufferedBytes(): number {
    return this.#real.bufferedBytes;
  }

  onData(receive: (bytes: Buffer) => void): void {
    this.#real.onData((bytes) => {
      if (this.#link.isAllowed()) this.#cross(() => this.#isDestroyed || receive(bytes));
      else this.destroy();
    });
  }

  onClose(closed: (error?: Error) => void): void {
    this.#real.onClose((error) => this.#cross(() => closed(error), false));
  }

  onDrain(drained: () => void): void {
    this.#real.onDrain(() => this.#owner.deliver(drained));
  }

  write(bytes: Uint8Array, written?: () => void): void {
    this.#send(() => this.#real.write(bytes, written && (() => this.#owner.deliver(written))));
  }

  pause(): void {
    this.#isPausedByOwner = true;
    this.#setPaused(true);
  }

  resume(): void {
    this.#isPausedByOwner = false;
    if (this.#waiting === 0) this.#setPaused(false);
  }

  destroy(): void {
    this.#isDestroyed = true;
    this.#real.destroy();
    this.#continue();
  }

  end(): void {
    this.#send(() => this.#real.end());
  }

  #gated(sending: FileSending): FileSending {
    const write: FileSending['write'] = (parts, written) => {
      // Output that is still held when the node dies is dropped, and must not keep its files open.
      const disown = this.#owner.own(() => releaseRanges(parts));
      this.#send(() => {
        disown();
        if (!this.#owner.isDead) sending.write(parts, (error) => this.#owner.deliver(() => written(error)));
      });
    };
    return { ...sending, write };
  }

  get #isStalled(): boolean {
    return !this.#isDestroyed && (this.#stalled.length > 0 || this.#link.isCut());
  }

  /** Output comes from the node's running code, so only a cut or a blocking call delays it. */
  #send(output: () => void): void {
    if (this.#waiting > 0 || this.#owner.isBlocked || this.#isStalled) this.#hold(output, false);
    else output();
  }

  #cross(event: () => void, pausesSocket = true): void {
    if (this.#waiting > 0 || this.#owner.isHolding || this.#isStalled) this.#hold(event, pausesSocket);
    else this.#owner.deliver(event);
  }

  #hold(event: () => void, pausesSocket: boolean): void {
    this.#waiting++;
    if (pausesSocket) this.#setPaused(true);
    const run = (): void => {
      if (--this.#waiting === 0 && !this.#isPausedByOwner) this.#setPaused(false);
      event();
    };
    if (!this.#isStalled) this.#owner.deliverLater(run);
    else if (this.#stalled.push(run) === 1) this.#link.afterChange(() => this.#continue());
  }

  #continue(): void {
    if (this.#stalled.length === 0) return;
    if (!this.#isDestroyed && this.#link.isCut()) this.#link.afterChange(() => this.#continue());
    else for (const run of this.#stalled.splice(0)) this.#owner.deliverLater(run);
  }

  #setPaused(isPaused: boolean): void {
    if (isPaused === this.#isPaused) return;
    this.#isPaused = isPaused;
    if (isPaused) this.#real.pause();
    else this.#real.resume();
  }
}
