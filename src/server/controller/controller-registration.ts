/**
 * Registers this controller with the active one (KIP-919), once per process start, as soon as the cluster's metadata
 * version supports it. The image shows whether that has happened, so no extra state is needed.
 */
import { type Backoff, backoffMs } from '../../base/backoff.ts';
import type { Logger } from '../../base/logger.ts';
import type { Uuid } from '../../base/uuid.ts';
import type { ControllerChannel } from '../../broker/services.ts';
import type { MetadataDelta } from '../../metadata/delta.ts';
import { MV, SUPPORTED_FEATURES } from '../../metadata/features.ts';
import { type MetadataImage, metadataVersionOf } from '../../metadata/image.ts';
import type { MetadataPublisher } from '../../metadata/loader.ts';
import { type Address, addressText } from '../../network/address.ts';
import { ErrorCode, errorName } from '../../protocol/error-codes.ts';
import {
  controllerRegistrationRequest,
  controllerRegistrationResponse,
} from '../../protocol/messages/controller-registration.ts';
import type { VoterEndpoint } from '../../raft/voters/voters.ts';
import type { Timers } from '../../runtime/runtime.ts';

export interface ControllerRegistrationOptions {
  readonly nodeId: number;
  readonly incarnationId: Uuid;
  /** Each endpoint has its security protocol's numeric id, as in endpoint records. */
  readonly endpoints: readonly (VoterEndpoint & { readonly securityProtocol: number })[];
  readonly channel: ControllerChannel;
  readonly timers: Timers;
  readonly logger: Logger;
}

const BACKOFF: Backoff = { firstMs: 100, maxMs: 120_000 };
const DISPLACED_BACKOFF: Backoff = { firstMs: 5_000, maxMs: 120_000 };
const QUIET_BACKOFF_MS = 1000;

export class ControllerRegistrationSender implements MetadataPublisher {
  readonly #options: ControllerRegistrationOptions;
  #registered = false;
  #sending = false;
  #isClosed = false;
  #failures = 0;
  /** How often another process has replaced this one's registration. */
  #displacements = 0;

  constructor(options: ControllerRegistrationOptions) {
    this.#options = options;
  }

  onMetadataUpdate(_delta: MetadataDelta, image: MetadataImage): void {
    const { nodeId, incarnationId } = this.#options;
    const current = image.controllers.get(nodeId);
    const wasRegistered = this.#registered;
    this.#registered = current?.incarnationId === incarnationId;
    if (this.#registered || this.#sending || metadataVersionOf(image) < MV.controllerRegistration) return;
    this.#sending = true;
    if (wasRegistered && current !== undefined) this.#displaced(current.endpoints);
    else void this.#send();
  }

  /** Two processes with one id would otherwise replace each other's registration as fast as they can. */
  #displaced(endpoints: readonly Address[]): void {
    const { nodeId, timers, logger } = this.#options;
    logger.warn(
      `Another process has registered as controller ${nodeId}, at ${endpoints.map(addressText).join(', ')}. If it runs on a copy of this node's disk, stop it, because the quorum cannot tell the two apart`,
    );
    timers.after(backoffMs(DISPLACED_BACKOFF, this.#displacements++), () => void this.#send(), { unref: true });
  }

  /** Stops sending. */
  close(): void {
    this.#isClosed = true;
  }

  async #send(): Promise<void> {
    if (this.#isClosed) return;
    const { nodeId, incarnationId, endpoints, channel, timers, logger } = this.#options;
    try {
      const response = await channel.send(controllerRegistrationRequest, controllerRegistrationResponse, 0, {
        controllerId: nodeId,
        incarnationId,
        zkMigrationReady: false,
        listeners: endpoints,
        features: SUPPORTED_FEATURES.map(({ name, min, max }) => ({
          name,
          minSupportedVersion: min,
          maxSupportedVersion: max,
        })),
      });
      if (response.errorCode !== ErrorCode.NONE)
        throw new Error(response.errorMessage ?? errorName(response.errorCode));
      this.#sending = false;
    } catch (error) {
      if (this.#isClosed) return;
      // At start-up the image exists before the controller is active. That resolves quickly, so early failures are only
      // debug messages.
      const text = `This controller could not be registered yet: ${String((error as Error).message)}`;
      const delayMs = backoffMs(BACKOFF, this.#failures++);
      if (delayMs > QUIET_BACKOFF_MS) logger.warn(text);
      else logger.debug(text);
      timers.after(delayMs, () => void this.#send(), { unref: true });
    }
  }
}
