/**
 * How long an upload may show no progress. The kernel takes megabytes of a body at once and reports nothing while it sends
 * them, so a slow link looks like a service that hangs. The limit therefore grows after a stall, until uploads are fast again.
 */

const GROWTH = 6;
/** Any usable link sends a smaller body within the initial limit. */
const MIN_BODY_BYTES = 128 * 1024;

export class UploadTimeout {
  readonly #initialMs: number;
  #currentMs: number;

  constructor(initialMs: number) {
    this.#initialMs = initialMs;
    this.#currentMs = initialMs;
  }

  stallMs(bodyBytes: number): number {
    return bodyBytes < MIN_BODY_BYTES ? this.#initialMs : this.#currentMs;
  }

  /** `stallMs` is the limit that the attempt had, so that concurrent attempts raise it only once. */
  onStall(bodyBytes: number, stallMs: number): void {
    if (bodyBytes >= MIN_BODY_BYTES) this.#currentMs = Math.max(this.#currentMs, GROWTH * stallMs);
  }

  onResponse(bodyBytes: number, elapsedMs: number): void {
    if (bodyBytes >= MIN_BODY_BYTES && elapsedMs < this.#initialMs) this.#currentMs = this.#initialMs;
  }
}
