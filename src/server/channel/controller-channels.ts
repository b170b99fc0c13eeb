/**
 * This node's connections to the active controller. As in Kafka, each purpose has its own connection, so that a
 * heartbeat never waits behind a request that is waiting for its commit.
 */
import type { Logger } from '../../base/logger.ts';
import type { BrokerConfig } from '../../config/broker-config.ts';
import type { ChannelSecurity } from '../../network/client/channel-security.ts';
import type { Runtime } from '../../runtime/runtime.ts';
import type { LocalControllerChannel } from './local-controller-channel.ts';
import {
  type ControllerAddress,
  RemoteControllerChannel,
  type RemoteControllerChannelOptions,
} from './remote-controller-channel.ts';

export interface ControllerChannelsOptions extends Pick<RemoteControllerChannelOptions, 'policyOf'> {
  readonly config: BrokerConfig;
  readonly locate: () => ControllerAddress | null;
  readonly local: LocalControllerChannel | null;
  readonly runtime: Runtime;
  readonly security: ChannelSecurity;
  readonly logger: Logger;
}

/** How long client requests are retried, as in Kafka. */
const FORWARDING_MS = 60_000;
const REGISTRATION_MS = 5_000;

export class ControllerChannels {
  /** For the broker's registration and heartbeats. */
  readonly heartbeat: RemoteControllerChannel;
  readonly alterPartition: RemoteControllerChannel;
  readonly directoryAssignments: RemoteControllerChannel;
  /** For client requests, and for requests that the broker makes on their behalf. */
  readonly forwarding: RemoteControllerChannel;
  /** Registers this node's controller with the active one. */
  readonly controllerRegistration: RemoteControllerChannel;
  readonly #options: ControllerChannelsOptions;
  readonly #all: RemoteControllerChannel[] = [];

  constructor(options: ControllerChannelsOptions) {
    this.#options = options;
    // The timeout is shorter than the session's, so that the session does not expire during a single retry.
    this.heartbeat = this.#open('heartbeat', options.config.brokerSessionTimeoutMs / 3);
    this.alterPartition = this.#open('alter-partition', Number.POSITIVE_INFINITY, true);
    this.directoryAssignments = this.#open('directory-assignments', Number.POSITIVE_INFINITY, true);
    this.forwarding = this.#open('forwarding', FORWARDING_MS);
    this.controllerRegistration = this.#open('registration', REGISTRATION_MS);
  }

  #open(purpose: string, retryTimeoutMs: number, repeatsInEachEpoch = false): RemoteControllerChannel {
    const { config, locate, local, runtime, security, logger, policyOf } = this.#options;
    const channel = new RemoteControllerChannel({
      nodeId: config.nodeId,
      locate,
      local,
      runtime,
      security,
      policyOf,
      logger: logger.named(`kafka.server.NodeToControllerChannelManager.${purpose}`),
      retryTimeoutMs,
      requestTimeoutMs: config['controller.socket.timeout.ms'],
      connectTimeoutMs: config['socket.connection.setup.timeout.ms'],
      repeatsInEachEpoch,
    });
    this.#all.push(channel);
    return channel;
  }

  controllerChanged(): void {
    for (const channel of this.#all) channel.controllerChanged();
  }

  close(): void {
    for (const channel of this.#all) channel.close();
  }
}
