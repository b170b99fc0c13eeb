/**
 * Requests of this broker to other brokers of the cluster (Kafka's InterBrokerSendThread): one connection to each for
 * every API, opened when it is first needed. A broker answers the requests of a connection in order, and markers take as long
 * as their commit: other transactions must not wait for them.
 */
import type { Address } from '../network/address.ts';
import type { Api } from '../network/api.ts';
import type { ChannelSecurity } from '../network/client/channel-security.ts';
import { LinkError, type OpenLink } from '../network/client/link.ts';
import { NetworkClient } from '../network/client/network-client.ts';
import { ErrorCode } from '../protocol/error-codes.ts';
import { KafkaError } from '../protocol/kafka-error.ts';
import { Deadline } from '../runtime/deadline.ts';
import type { Runtime } from '../runtime/runtime.ts';

export interface BrokerRequestsOptions {
  readonly nodeId: number;
  readonly runtime: Runtime;
  readonly security: ChannelSecurity;
  readonly openLink?: OpenLink;
  /** Undefined while the metadata has no address of the broker. */
  readonly endpointOf: (brokerId: number) => Address | undefined;
  /** `request.timeout.ms`, for the connection and the answer together. */
  readonly timeoutMs: () => number;
}

/** The API of a request, and the oldest version that serves its purpose. */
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
   * Rejects with a KafkaError: BROKER_NOT_AVAILABLE without an address, UNSUPPORTED_VERSION when the broker is too old,
   * NETWORK_EXCEPTION when there is no answer; whether the request was seen is unknown then.
   */
  async send<In, Out>(brokerId: number, { api, oldestVersion }: BrokerApi<In, Out>, value: In): Promise<Out> {
    const { endpointOf, runtime, timeoutMs } = this.#options;
    const address = endpointOf(brokerId);
    if (address === undefined) {
      throw new KafkaError(ErrorCode.BROKER_NOT_AVAILABLE, `the metadata has no address of broker ${brokerId}`);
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
      `broker ${brokerId} lacks ${api.request.name} ${oldestVersion}`,
    );
  }

  close(): void {
    this.#client.close();
  }
}
