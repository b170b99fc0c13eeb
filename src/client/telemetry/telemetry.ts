/**
 * Schedules a client's metrics pushes (KIP-714), over an already open connection to a broker that collects metrics.
 * Until there is such a broker, this is only a timer, and the push code is not loaded. A client that closes before the
 * first check sends nothing. Failures here never fail the client.
 */
import { KtsError } from '../../base/kts-error.ts';
import type { Uuid } from '../../base/uuid.ts';
import { type Link, reasonOf } from '../../network/client/link.ts';
import { ApiKey } from '../../protocol/apis.ts';
import type { TimerHandle } from '../../runtime/runtime.ts';
import type { ClusterClient } from '../cluster/cluster-client.ts';
import type { ClusterConnections } from '../cluster/cluster-connections.ts';
import type { Participant } from '../events/participants.ts';
import type { MetricsPusher } from './metrics-pusher.ts';

const FIRST_CHECK_MS = 1_000;
/**
 * The maximum interval between checks. Checks continue, because brokers may start collecting metrics while the client
 * runs.
 */
const MAX_CHECK_INTERVAL_MS = 300_000;

export class Telemetry {
  readonly #cluster: ClusterClient;
  readonly #connections: ClusterConnections;
  readonly #openedAtMs: number;
  #pusher: MetricsPusher | undefined;
  /** All pushes go to one broker for as long as its connection stays open. */
  #link: Link | undefined;
  #timer: TimerHandle | undefined;
  #checks = 0;
  #isClosed = false;

  constructor(cluster: ClusterClient, connections: ClusterConnections) {
    this.#cluster = cluster;
    this.#connections = connections;
    this.#openedAtMs = cluster.runtime.clock.monotonicMs();
  }

  /**
   * Registers a new producer or consumer. Call the returned function when it closes; that function also calls
   * `onClosed`.
   */
  opened(participant: Participant, onClosed: () => void = () => undefined): () => void {
    const { participants } = this.#cluster.reporter;
    participants.add(participant);
    if (this.#cluster.settings.metricsPush && this.#timer === undefined) this.#scheduleCheck(FIRST_CHECK_MS);
    return () => {
      participants.remove(participant);
      onClosed();
    };
  }

  /** The id under which the brokers know this client's metrics. */
  async clientInstanceId(timeoutMs?: number): Promise<Uuid> {
    if (!this.#cluster.settings.metricsPush) {
      throw new KtsError('metrics push is disabled for this client', {
        hint: 'set metricsPush, or enable.metrics.push in properties',
      });
    }
    const deadline = this.#cluster.deadline(timeoutMs);
    return (await this.#load()).instanceId(deadline);
  }

  /** Sends the final push without waiting, because the connections are closed right afterwards. */
  close(): void {
    if (this.#isClosed) return;
    this.#isClosed = true;
    this.#timer?.cancel();
    const link = this.#connected();
    if (link === undefined) return;
    try {
      this.#pusher?.last(link);
    } catch (error) {
      this.#notPushed(error);
    }
  }

  #scheduleCheck(ms: number): void {
    this.#timer = this.#cluster.runtime.timers.after(ms + 1, () => void this.#check(), { unref: true });
  }

  async #check(): Promise<void> {
    const pauseMs = await this.#push();
    if (!this.#isClosed && Number.isFinite(pauseMs)) this.#scheduleCheck(pauseMs);
  }

  #connected(): Link | undefined {
    if (!this.#link?.isOpen) this.#link = this.#connections.openWith(ApiKey.PushTelemetry);
    return this.#link;
  }

  /** Returns the delay until the next push or check. */
  async #push(): Promise<number> {
    const link = this.#connected();
    if (link === undefined) return Math.min(MAX_CHECK_INTERVAL_MS, FIRST_CHECK_MS * 2 ** this.#checks++);
    this.#checks = 0;
    try {
      return await (await this.#load()).turn(link);
    } catch (error) {
      this.#notPushed(error);
      return this.#pusher?.intervalMs ?? MAX_CHECK_INTERVAL_MS;
    }
  }

  #notPushed(error: unknown): void {
    this.#cluster.reporter.log('debug', () => `metrics were not pushed: ${reasonOf(error)}`);
  }

  /** Rejects if an upgrade has replaced the package's files while the program is running. */
  async #load(): Promise<MetricsPusher> {
    const [{ MetricsPusher }, { ClientMetricSet }] = await Promise.all([
      import('./metrics-pusher.ts'),
      import('./client-metric-set.ts'),
    ]);
    const { reporter, runtime } = this.#cluster;
    const { traffic } = this.#connections;
    const options = { reporter, traffic, clock: runtime.clock, openedAtMs: this.#openedAtMs };
    this.#pusher ??= new MetricsPusher(this.#cluster, new ClientMetricSet(options));
    return this.#pusher;
  }
}
