/**
 * The server side of SCRAM. An unknown user is challenged like any other and rejected only at the proof. Its salt is
 * fake but stable, so the responses do not reveal which users exist. Kafka, by contrast, rejects an unknown user at
 * once.
 */
import type { Random } from '../../runtime/runtime.ts';
import {
  accepted,
  OTHER_IDENTITY,
  rejected,
  type SaslIdentity,
  type SaslServer,
  type SaslStep,
} from './sasl-server.ts';
import { hmac, isProofOf, MIN_ITERATIONS, type ScramCredential, type ScramMechanism, scramNonce } from './scram.ts';
import {
  authMessage,
  type ClientFirst,
  readClientFinal,
  readClientFirst,
  serverFinal,
  serverFirst,
} from './scram-messages.ts';

/** A credential and its owner. */
export interface ScramAccount extends SaslIdentity {
  readonly credential: ScramCredential;
}

export interface ScramAccounts {
  ofUser(mechanism: ScramMechanism, name: string): ScramAccount | undefined;
  /** A delegation token authenticates with its id as the user name and its HMAC as the password. */
  ofToken(mechanism: ScramMechanism, tokenId: string): ScramAccount | undefined;
  /** The iteration count that most users have, which is reported for unknown users. */
  usualIterations(mechanism: ScramMechanism): number;
}

export interface ScramServerOptions {
  readonly mechanism: ScramMechanism;
  readonly accounts: ScramAccounts;
  readonly random: Random;
  /** A value that unauthenticated clients do not know and that all nodes share. The cluster id is both. */
  readonly secret: string;
}

interface Exchange {
  readonly account: ScramAccount | undefined;
  readonly clientFirst: ClientFirst;
  readonly serverFirst: string;
  readonly nonce: string;
}

const SALT_BYTES = 17;

export class ScramServer implements SaslServer {
  readonly #options: ScramServerOptions;
  #exchange: Exchange | null = null;

  constructor(options: ScramServerOptions) {
    this.#options = options;
  }

  evaluate(message: Buffer): SaslStep {
    const text = message.toString('utf8');
    return this.#exchange === null ? this.#begin(text) : this.#finish(text, this.#exchange);
  }

  #begin(text: string): SaslStep {
    const first = readClientFirst(text);
    if (first === undefined) return rejected();
    const { username, authorizationId, isToken } = first;
    if (authorizationId !== '' && authorizationId !== username) return rejected(OTHER_IDENTITY);
    const { mechanism, accounts, random } = this.#options;
    const unknown = this.#unknownAccount(username);
    const account = isToken ? accounts.ofToken(mechanism, username) : accounts.ofUser(mechanism, username);
    if (account !== undefined && account.credential.iterations < MIN_ITERATIONS) return rejected();
    const nonce = `${first.nonce}${scramNonce(random)}`;
    const message = serverFirst({ nonce, ...(account?.credential ?? unknown) });
    this.#exchange = { account, clientFirst: first, serverFirst: message, nonce };
    return { response: Buffer.from(message) };
  }

  #finish(text: string, exchange: Exchange): SaslStep {
    const { mechanism } = this.#options;
    const final = readClientFinal(text);
    // Compare only the end, because older versions of librdkafka repeat their own part of the nonce in front.
    if (final === undefined || !final.nonce.endsWith(exchange.nonce)) return rejected();
    const signed = authMessage(exchange.clientFirst.bare, exchange.serverFirst, final.withoutProof);
    const { account } = exchange;
    const isValid = isProofOf(mechanism, account?.credential.storedKey ?? Buffer.alloc(mechanism.keyBytes), {
      proof: final.proof,
      authMessage: signed,
    });
    if (!isValid || account === undefined) return rejected();
    return accepted(account, Buffer.from(serverFinal(hmac(mechanism, account.credential.serverKey, signed))));
  }

  /** Computed for every user, so that timing does not reveal an unknown one. */
  #unknownAccount(username: string): Pick<ScramCredential, 'salt' | 'iterations'> {
    const { mechanism, accounts, secret } = this.#options;
    const digest = hmac(mechanism, Buffer.from(secret), username).subarray(0, SALT_BYTES);
    const salt = Buffer.from(scramNonce({ bytes: () => digest, int: () => 0 }));
    return { salt, iterations: accounts.usualIterations(mechanism) };
  }
}
