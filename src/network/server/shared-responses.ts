/**
 * Large responses that many clients ask for at once, such as the metadata of all topics. Each is built and encoded once, and
 * all connections write the same bytes after a header of their own.
 */
import { awaitInSteps, type PureSteps, type Steps } from '../../base/steps.ts';
import { encodeResponseInSteps } from '../../protocol/large-frames.ts';
import type { Message } from '../../protocol/schema.ts';
import type { Runtime } from '../../runtime/runtime.ts';
import { runInSlices } from '../../runtime/scheduling/step-queue.ts';

/** The size and the correlation id. */
const HEAD_BYTES = 8;
/** Clients differ in their listener, their version and their permissions. */
const MAX_RESPONSES = 8;

export type SharedFrame = readonly [head: Buffer, sharedBody: Buffer];

interface Encoded {
  readonly body: Buffer;
  readonly hasErrorCode: boolean;
}

const ENCODED = new WeakMap<object, Encoded>();

/** Returns undefined unless the response came from `SharedResponses`. */
export function encodedOnce(response: unknown): Encoded | undefined {
  return ENCODED.get(response as object);
}

export function sharedFrame({ body }: Encoded, correlationId: number): SharedFrame {
  const head = Buffer.allocUnsafe(HEAD_BYTES);
  head.writeInt32BE(body.length + HEAD_BYTES - 4);
  head.writeInt32BE(correlationId, 4);
  return [head, body];
}

/** The responses for one unchanging state of the cluster. */
export class SharedResponses<Response extends object> {
  readonly #runtime: Pick<Runtime, 'clock' | 'timers'>;
  readonly #message: Message;
  readonly #responses = new Map<string, Promise<Response>>();

  constructor(runtime: Pick<Runtime, 'clock' | 'timers'>, message: Message) {
    this.#runtime = runtime;
    this.#message = message;
  }

  /** `key` must cover everything on which the response depends, apart from the version. Too many kinds are not shared. */
  get(key: string, version: number, build: () => PureSteps<Response>): Steps<Response> {
    const fullKey = `${version} ${key}`;
    if (!this.#responses.has(fullKey) && this.#responses.size >= MAX_RESPONSES) return build();
    // The work does not belong to the first request, whose client may disconnect.
    const response = this.#responses.get(fullKey) ?? runInSlices(this.#runtime, this.#encode(build(), version));
    this.#responses.set(fullKey, response);
    return awaitInSteps(response);
  }

  *#encode(steps: PureSteps<Response>, version: number): PureSteps<Response> {
    const response = yield* steps;
    let hasErrorCode = false;
    const frame = yield* encodeResponseInSteps(this.#message, version, 0, response, Buffer.allocUnsafeSlow, () => {
      hasErrorCode = true;
    });
    ENCODED.set(response, { body: frame.subarray(HEAD_BYTES), hasErrorCode });
    return response;
  }
}
