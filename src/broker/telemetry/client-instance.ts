/** The telemetry state of one client: its identity, its subscription, the times of its requests and its latest push. */
import { javaHashCode } from '../../base/java/order.ts';
import type { Uuid } from '../../base/uuid.ts';
import type { RequestContext } from '../../network/server/handler.ts';
import { crc32c } from '../../protocol/batch/crc32c.ts';
import { ErrorCode } from '../../protocol/error-codes.ts';
import type { ClientAttributes, RequestedMetrics, Subscriptions } from './subscriptions.ts';

/** After these errors the client must request its subscriptions again. */
const RESUBSCRIBE_ERRORS: ReadonlySet<number> = new Set([
  ErrorCode.UNKNOWN_SUBSCRIPTION_ID,
  ErrorCode.UNSUPPORTED_COMPRESSION_TYPE,
]);

export interface TelemetryClient {
  readonly instanceId: Uuid;
  readonly clientId: string;
  readonly softwareName: string;
  readonly softwareVersion: string;
  readonly address: string;
  /** For example `User:alice`. */
  readonly principal: string;
}

/** A push, stored as it was received. */
export interface MetricsPush {
  /** Monotonic time. */
  readonly atMs: number;
  readonly compressionType: number;
  readonly metrics: Buffer;
}

export class ClientInstance {
  readonly client: TelemetryClient;
  readonly #attributes: ClientAttributes;
  /** The subscriptions from which `wanted` was computed. */
  readonly subscriptions: Subscriptions;
  readonly wanted: RequestedMetrics;
  /** Distinguishes the client's current subscription from earlier ones, on any broker. */
  readonly subscriptionId: number;
  push: MetricsPush | null;
  isTerminating = false;
  /** The error code of the latest push. */
  lastPushError: number = ErrorCode.NONE;
  seenAtMs = 0;
  #gotAtMs = Number.NEGATIVE_INFINITY;
  #pushedAtMs = Number.NEGATIVE_INFINITY;

  private constructor(
    client: TelemetryClient,
    attributes: ClientAttributes,
    from: Subscriptions,
    push: MetricsPush | null,
  ) {
    this.client = client;
    this.#attributes = attributes;
    this.subscriptions = from;
    this.push = push;
    this.wanted = from.of(attributes);
    const { metrics, intervalMs } = this.wanted;
    this.subscriptionId = crc32c(Buffer.from(`${metrics.join()} ${intervalMs}`)) ^ javaHashCode(client.instanceId);
  }

  static of(instanceId: Uuid, context: RequestContext, subscriptions: Subscriptions): ClientInstance {
    const { clientSoftwareName, clientSoftwareVersion, clientAddress, clientId, principal } = context;
    const client = {
      instanceId,
      clientId: clientId ?? '',
      softwareName: clientSoftwareName,
      softwareVersion: clientSoftwareVersion,
      address: clientAddress,
      principal: `${principal.type}:${principal.name}`,
    };
    const attributes = new Map([
      ['client_instance_id', instanceId],
      ['client_software_name', clientSoftwareName],
      ['client_software_version', clientSoftwareVersion],
      ['client_source_address', clientAddress],
      ['client_source_port', portOf(context.connectionId)],
    ]);
    if (clientId !== null) attributes.set('client_id', clientId);
    return new ClientInstance(client, attributes, subscriptions, null);
  }

  /** The memory that this instance holds. Names are counted because clients choose their length. */
  get heldBytes(): number {
    const { clientId, softwareName, softwareVersion } = this.client;
    return clientId.length + softwareName.length + softwareVersion.length + (this.push?.metrics.length ?? 0);
  }

  /** Returns the same client with new subscriptions. As in Kafka, it may request them and push immediately. */
  under(subscriptions: Subscriptions): ClientInstance {
    return new ClientInstance(this.client, this.#attributes, subscriptions, this.push);
  }

  /**
   * Reports whether the client may request its subscriptions now. It may do so early if its push was rejected because
   * of them.
   */
  mayGet(nowMs: number): boolean {
    const isDue = nowMs - Math.max(this.#gotAtMs, this.#pushedAtMs) >= this.wanted.intervalMs;
    if (isDue) this.#gotAtMs = nowMs;
    else if (!RESUBSCRIBE_ERRORS.has(this.lastPushError)) return false;
    this.lastPushError = ErrorCode.NONE;
    return true;
  }

  /** The first push after a subscription request may come early, because clients add jitter within the interval. */
  mayPush(nowMs: number): boolean {
    if (this.#gotAtMs <= this.#pushedAtMs && nowMs - this.#pushedAtMs < this.wanted.intervalMs) return false;
    this.#pushedAtMs = nowMs;
    return true;
  }
}

/** A connection's id ends with `-HOST:PORT-INDEX`. */
function portOf(connectionId: string): string {
  return /:(\d+)-\d+$/.exec(connectionId)?.[1] ?? '';
}
