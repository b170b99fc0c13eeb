/**
 * Sends this broker's requests to other brokers (Kafka's InterBrokerSendThread), over one lazily opened connection per
 * broker and API. Responses on a connection arrive in order and writing markers takes as long as committing them, so a
 * shared connection would make other transactions wait.
 */
import type { Address } from '../network/address.ts';
import type { Api } from '../network/api.ts';
import type { ChannelSecurity } from '../network/client/channel-security.ts';
import { LinkError, type OpenLink } from '../network/client/link.ts';
import { NetworkClient } from '../network/client/network-client.ts';
import { ErrorCode } from '../protocol/error-codes.ts';
import { KafkaError } from '../protocol/kafka-error.ts';
import type { Runtime } from '../runtime/runtime.ts';
import { Deadline } from '../runtime/scheduling/deadline.ts';

export interface BrokerRequestsOptions {
  readonly nodeId: number;
  readonly runtime: Runtime;
  readonly security: ChannelSecurity;
  readonly openLink?: OpenLink;
  /** Returns undefined while the metadata has no address for the broker. */
  readonly endpointOf: (brokerId: number) => Address | undefined;
  /** `request.timeout.ms`, which covers both connecting and the response. */
  readonly timeoutMs: () => number;
}

/** An API and the oldest version that supports what the request needs. */
export interface BrokerApi<In, Out> {
  readonly api: Api<In, Out>;
  readonly oldestVersion: number;
}

export class BrokerRequests {
  readonly #options: BrokerRequestsOptions;
  readonly #client: NetworkClient;

  constructor(options: BrokerRequestsOptions) {
    this.#options = options;
    const timeoutMs = options.timeoutMs();
    const clientId = String(options.nodeId);
    this.#client = new NetworkClient({
      ...options,
      clientId,
      connectTimeoutMs: timeoutMs,
      requestTimeoutMs: timeoutMs,
    });
  }

  /**
   * Rejects with a KafkaError: BROKER_NOT_AVAILABLE if the broker has no address, UNSUPPORTED_VERSION if it is too old,
   * or NETWORK_EXCEPTION if no response arrives. In the last case the broker may or may not have received the request.
   */
  async send<In, Out>(brokerId: number, { api, oldestVersion }: BrokerApi<In, Out>, value: In): Promise<Out> {
    const { endpointOf, runtime, timeoutMs } = this.#options;
    const address = endpointOf(brokerId);
    if (address === undefined) {
      throw new KafkaError(ErrorCode.BROKER_NOT_AVAILABLE, `the metadata has no address for broker ${brokerId}`);
    }
    const deadline = new Deadline(runtime, timeoutMs());
    try {
      const link = await this.#client.connect(address, { deadline, purpose: api.request.name });
      const version = link.version(api as Api<unknown, unknown>);
      if (version !== undefined && version >= oldestVersion)
        return await link.send(api, version, value, deadline.leftMs);
    } catch (error) {
      if (!(error instanceof LinkError)) throw error;
      throw new KafkaError(ErrorCode.NETWORK_EXCEPTION, error.message, { cause: error });
    }
    throw new KafkaError(
      ErrorCode.UNSUPPORTED_VERSION,
      `broker ${brokerId} does not support ${api.request.name} v${oldestVersion}`,
    );
  }

  close(): void {
    this.#client.close();
  }
}
