/** The client side of SCRAM: its two messages, and the check that the server also knows the password. */

import { ErrorCode } from '../../protocol/error-codes.ts';
import { KafkaError } from '../../protocol/kafka-error.ts';
import { cryptoModule } from '../../runtime/modules/builtin-modules.ts';
import type { Random } from '../../runtime/runtime.ts';
import {
  clientProof,
  hmac,
  MIN_ITERATIONS,
  type ScramMechanism,
  saltPassword,
  scramKeys,
  scramNonce,
} from './scram.ts';
import {
  authMessage,
  clientFinal,
  clientFinalWithoutProof,
  clientFirst,
  readServerFinal,
  readServerFirst,
} from './scram-messages.ts';

export interface ScramClientOptions {
  readonly mechanism: ScramMechanism;
  /** The id of a delegation token, where `isToken` is set. */
  readonly username: string;
  /** The HMAC of a delegation token, where `isToken` is set. */
  readonly password: string;
  readonly isToken?: boolean;
  readonly random: Random;
}

/**
 * No Kafka broker stores more iterations, and a malicious server could otherwise keep the client computing for hours.
 */
const MAX_SERVER_ITERATIONS = 10_000_000;

export class ScramClient {
  /** The client-first message. */
  readonly first: string;
  readonly #options: ScramClientOptions;
  readonly #nonce: string;
  readonly #firstBare: string;
  #expectedSignature: Buffer | null = null;

  constructor(options: ScramClientOptions) {
    this.#options = options;
    this.#nonce = scramNonce(options.random);
    const { message, bare } = clientFirst({ ...options, nonce: this.#nonce });
    this.first = message;
    this.#firstBare = bare;
  }

  /**
   * Builds the client-final message from the server-first message. Rejects with a KafkaError if that message is
   * invalid.
   */
  async final(serverFirstText: string): Promise<string> {
    const { mechanism, password } = this.#options;
    const server = readServerFirst(serverFirstText);
    if (server === undefined) throw rejection('the server sent an invalid SCRAM message');
    if (!server.nonce.startsWith(this.#nonce) || server.nonce === this.#nonce) {
      throw rejection('the server sent a SCRAM nonce that does not match this client');
    }
    if (server.iterations < MIN_ITERATIONS || server.iterations > MAX_SERVER_ITERATIONS) {
      throw rejection(
        `the server requested ${server.iterations} iterations, outside the range ${MIN_ITERATIONS} to ${MAX_SERVER_ITERATIONS}`,
      );
    }
    const salted = await saltPassword(mechanism, password, server);
    const withoutProof = clientFinalWithoutProof(server.nonce);
    const signed = authMessage(this.#firstBare, serverFirstText, withoutProof);
    this.#expectedSignature = hmac(mechanism, scramKeys(mechanism, salted).serverKey, signed);
    return clientFinal(withoutProof, clientProof(mechanism, salted, signed));
  }

  /** Throws a KafkaError unless the server has proved that it knows the password. */
  verify(serverFinalText: string): void {
    const { signature, error } = readServerFinal(serverFinalText) ?? {};
    if (error !== undefined) throw rejection(`the server returned the SCRAM error ${error}`);
    const expected = this.#expectedSignature;
    const isValid =
      expected !== null && signature?.length === expected.length && cryptoModule().timingSafeEqual(signature, expected);
    if (!isValid) throw rejection('the server did not prove that it knows the password');
  }
}

function rejection(reason: string): KafkaError {
  return new KafkaError(ErrorCode.SASL_AUTHENTICATION_FAILED, reason);
}
