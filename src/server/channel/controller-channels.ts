/**
 * The connections of this node to the active controller. As in Kafka, each purpose has a connection of its own: a
 * heartbeat must not wait behind a request that waits for its commit.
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

/** How long requests of clients are retried, as in Kafka. */
const FORWARDING_MS = 60_000;
const REGISTRATION_MS = 5_000;

export class ControllerChannels {
  /** For the registration and the heartbeats of the broker. */
  readonly heartbeat: RemoteControllerChannel;
  readonly alterPartition: RemoteControllerChannel;
  readonly directoryAssignments: RemoteControllerChannel;
  /** For requests of clients, and for those that the broker makes on their behalf. */
  readonly forwarding: RemoteControllerChannel;
  /** Registers this node's controller with the active one. */
  readonly controllerRegistration: RemoteControllerChannel;
  readonly #options: ControllerChannelsOptions;
  readonly #all: RemoteControllerChannel[] = [];

  constructor(options: ControllerChannelsOptions) {
    this.#options = options;
    // The time is shorter than a session, so that the session does not expire during a single retry.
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
