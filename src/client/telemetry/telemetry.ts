/**
 * Decides when a client pushes its metrics (KIP-714): over a connection that is open anyway, to a broker that wants them. Until
 * there is such a broker this is a timer and nothing else, and the code that pushes is not loaded. A client that ends before its
 * first look has asked no broker. Whatever goes wrong here is no error of the client.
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

const FIRST_LOOK_MS = 1_000;
/** Brokers may begin to receive metrics while the client runs. */
const LAST_LOOK_MS = 300_000;

export class Telemetry {
  readonly #cluster: ClusterClient;
  readonly #connections: ClusterConnections;
  readonly #openedAtMs: number;
  #pusher: MetricsPusher | undefined;
  /** One broker gets all pushes for as long as the connection to it lasts. */
  #link: Link | undefined;
  #timer: TimerHandle | undefined;
  #looks = 0;
  #isClosed = false;

  constructor(cluster: ClusterClient, connections: ClusterConnections) {
    this.#cluster = cluster;
    this.#connections = connections;
    this.#openedAtMs = cluster.runtime.clock.monotonicMs();
  }

  /** A producer or consumer was made. The returned function is to be called when it is closed, and calls `onClosed`. */
  opened(participant: Participant, onClosed: () => void = () => undefined): () => void {
    const { participants } = this.#cluster.reporter;
    participants.add(participant);
    if (this.#cluster.settings.metricsPush && this.#timer === undefined) this.#lookIn(FIRST_LOOK_MS);
    return () => {
      participants.remove(participant);
      onClosed();
    };
  }

  /** The id under which the brokers know this client's metrics. */
  async clientInstanceId(timeoutMs?: number): Promise<Uuid> {
    if (!this.#cluster.settings.metricsPush) {
      throw new KtsError('this client pushes no metrics', {
        hint: 'set metricsPush, in properties enable.metrics.push',
      });
    }
    const deadline = this.#cluster.deadline(timeoutMs);
    return (await this.#load()).instanceId(deadline);
  }

  /** Sends what was not pushed yet, and waits for nothing: the connections are closed behind it. */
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

  #lookIn(ms: number): void {
    this.#timer = this.#cluster.runtime.timers.after(ms + 1, () => void this.#look(), { unref: true });
  }

  async #look(): Promise<void> {
    const pauseMs = await this.#push();
    if (!this.#isClosed && Number.isFinite(pauseMs)) this.#lookIn(pauseMs);
  }

  #connected(): Link | undefined {
    if (!this.#link?.isOpen) this.#link = this.#connections.openWith(ApiKey.PushTelemetry);
    return this.#link;
  }

  /** Returns how long to wait for the next time. */
  async #push(): Promise<number> {
    const link = this.#connected();
    if (link === undefined) return Math.min(LAST_LOOK_MS, FIRST_LOOK_MS * 2 ** this.#looks++);
    this.#looks = 0;
    try {
      return await (await this.#load()).turn(link);
    } catch (error) {
      this.#notPushed(error);
      return this.#pusher?.intervalMs ?? LAST_LOOK_MS;
    }
  }

  #notPushed(error: unknown): void {
    this.#cluster.reporter.log('debug', () => `metrics were not pushed: ${reasonOf(error)}`);
  }

  /** An upgrade may have replaced the files of a program that runs: then this rejects. */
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
