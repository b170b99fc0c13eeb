/**
 * Detects at once that a broker is gone, where that can be known: the connection of its heartbeats ends, and its
 * listener refuses a new one, so that its process is gone. The active controller then fences it without waiting for its
 * session. A controller that becomes active probes every unfenced broker in the same way. Anything but a refusal proves
 * nothing: a broker that hangs or is cut off is fenced when its session expires, as in Kafka.
 *
 * A broker that restarts before it was probed need not wait for the session of its predecessor either. A process that
 * holds the same directories, which are locked, and listens at the same address has replaced the predecessor, unless
 * that one is still connected.
 */
import type { Logger } from '../../base/logger.ts';
import { fenceLostBroker } from '../../controller/brokers/lost-broker.ts';
import type { Controller } from '../../controller/controller.ts';
import type { BrokerRegistration } from '../../metadata/image.ts';
import { type Address, addressText } from '../../network/address.ts';
import type { ApiRow, RequestContext } from '../../network/server/handler.ts';
import { ApiKey } from '../../protocol/apis.ts';
import type { BrokerRegistrationRequest } from '../../protocol/messages/broker-registration.ts';
import type { Runtime } from '../../runtime/runtime.ts';
import { probe } from '../probe.ts';

export interface BrokerLivenessOptions {
  readonly controller: Pick<Controller, 'isActive' | 'image' | 'submit'>;
  /** The listener that is probed. A broker without it is gone when all of its listeners refuse. */
  readonly interBrokerListenerName: string;
  /** The broker of this process is not probed. */
  readonly nodeId: number;
  readonly runtime: Pick<Runtime, 'sockets' | 'timers'>;
  readonly logger: Logger;
}

/**
 * The delays of the probes after a connection has ended. The kernel closes the sockets of a dying process one after the
 * other, so that its listener may outlive the connection for a moment.
 */
const PROBE_DELAYS_MS: readonly number[] = [0, 10, 50, 200, 1000];

export class BrokerLiveness {
  readonly #options: BrokerLivenessOptions;
  /** The connection over which each broker has sent its last heartbeat. */
  readonly #heardOver = new Map<number, string>();
  #stopped = false;

  constructor(options: BrokerLivenessOptions) {
    this.#options = options;
  }

  /**
   * Returns the same rows, where the requests of brokers about themselves are observed. The rights have to be checked before: a
   * registration may fence the broker that is there.
   */
  watch(rows: readonly ApiRow[]): ApiRow[] {
    const watched: readonly number[] = [ApiKey.BrokerRegistration, ApiKey.BrokerHeartbeat];
    return rows.map((row) => (watched.includes(row.apiKey) ? this.#watchRow(row) : row));
  }

  #watchRow(row: ApiRow): ApiRow {
    return {
      ...row,
      handle: async (request, context) => {
        if (row.apiKey === ApiKey.BrokerRegistration) await this.#replaceFormer(request as BrokerRegistrationRequest);
        const answer = await row.handle(request, context);
        // Only an accepted request counts: one that is refused, because of its incarnation or epoch, does not belong to
        // a registered broker.
        this.#heard((request as { readonly brokerId: number }).brokerId, context);
        return answer;
      },
    };
  }

  async #replaceFormer({ brokerId, incarnationId, logDirs, listeners }: BrokerRegistrationRequest): Promise<void> {
    const { controller, logger } = this.#options;
    const former = controller.image.brokers.get(brokerId);
    if (former === undefined || former.incarnationId === incarnationId) return;
    if (!controller.isActive || this.#heardOver.has(brokerId)) return;
    const isThere = this.#addressesOf(former).every((address) =>
      listeners.some(({ host, port }) => host === address.host && port === address.port),
    );
    const hasAll = former.logDirs.length > 0 && former.logDirs.every((id) => logDirs.includes(id));
    if (!isThere || !hasAll) return;
    const what = former.fenced ? 'Forgetting the session of' : 'Fencing';
    logger.info(`${what} broker ${brokerId}: another process has taken over its directories and its address`);
    await this.#submitFence(former);
  }

  #heard(brokerId: number, context: RequestContext): void {
    const { connectionId } = context;
    if (brokerId === this.#options.nodeId || this.#heardOver.get(brokerId) === connectionId) return;
    this.#heardOver.set(brokerId, connectionId);
    context.onConnectionClosed(() => {
      if (this.#heardOver.get(brokerId) !== connectionId) return;
      this.#heardOver.delete(brokerId);
      this.#suspect(brokerId);
    });
  }

  /** This controller has become active. Brokers may have gone while there was no active controller. */
  becameActive(): void {
    // Runs after the step in which the controller takes over.
    this.#options.runtime.timers.soon(() => {
      for (const broker of this.#options.controller.image.brokers.values()) {
        if (!this.#heardOver.has(broker.id)) this.#suspect(broker.id);
      }
    });
  }

  stop(): void {
    this.#stopped = true;
  }

  #suspect(brokerId: number): void {
    const broker = this.#options.controller.image.brokers.get(brokerId);
    if (broker === undefined || brokerId === this.#options.nodeId) return;
    void this.#examine(broker);
  }

  async #examine(broker: BrokerRegistration): Promise<void> {
    const { logger } = this.#options;
    const addresses = this.#addressesOf(broker);
    if (addresses.length === 0) return;
    const where = addresses.map(addressText).join(', ');
    for (const delayMs of PROBE_DELAYS_MS) {
      if (delayMs > 0) await this.#pause(delayMs);
      if (!this.#isSuspect(broker)) return;
      const outcomes = await Promise.all(addresses.map((one) => probe(this.#options.runtime.sockets, one)));
      if (outcomes.every((outcome) => outcome === 'refused')) return this.#fence(broker, where);
      if (!outcomes.includes('answered')) return;
    }
    logger.debug(`Broker ${broker.id} is not connected but listens at ${where}`);
  }

  /** The broker has sent no heartbeat since, and this node is the active controller. */
  #isSuspect({ id, epoch }: BrokerRegistration): boolean {
    const { controller } = this.#options;
    if (this.#stopped || !controller.isActive || this.#heardOver.has(id)) return false;
    const broker = controller.image.brokers.get(id);
    return broker !== undefined && broker.epoch === epoch && !broker.fenced;
  }

  async #fence(broker: BrokerRegistration, where: string): Promise<void> {
    const { logger } = this.#options;
    if (!this.#isSuspect(broker)) return;
    logger.info(`Fencing broker ${broker.id}: it is not connected, and ${where} refuses connections`);
    await this.#submitFence(broker);
  }

  async #submitFence(broker: BrokerRegistration): Promise<void> {
    const { controller, logger } = this.#options;
    try {
      await controller.submit('fenceLostBroker', (context) => fenceLostBroker(context, broker.id, broker.epoch));
    } catch (error) {
      // The next controller will fence the broker when its session expires.
      logger.info(`Broker ${broker.id} was not fenced: ${String((error as Error).message)}`);
    }
  }

  /** Listeners for clients may belong to another network, so that a refusal of one of them proves nothing. */
  #addressesOf({ endpoints }: BrokerRegistration): readonly Address[] {
    const { interBrokerListenerName } = this.#options;
    const own = endpoints.find(({ name }) => name === interBrokerListenerName);
    return own === undefined ? endpoints : [own];
  }

  #pause(ms: number): Promise<void> {
    return new Promise((resolve) => this.#options.runtime.timers.after(ms, resolve, { unref: true }));
  }
}
