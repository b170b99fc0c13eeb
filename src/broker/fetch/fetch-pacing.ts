/**
 * librdkafka stops fetching when its queue is full and then sleeps for up to a second. A broker that responds as fast
 * as it can triggers that sleep repeatedly (measured: 4.8 times slower), so large responses to librdkafka are delayed
 * slightly. One millisecond removes the stalls; two already cost a quarter of the throughput with a large queue
 * (measured).
 *
 * The delay only slows down a client that keeps up or has a large queue. It therefore ends once a connection has
 * fetched several times the default queue size without a pause, and resumes at the next pause.
 */
import type { RequestContext } from '../../network/server/handler.ts';
import type { Clock } from '../../runtime/runtime.ts';

const PACED_CLIENT = 'librdkafka';
const PACED_BYTES = 256 * 1024;
const PACE_MS = 1;
/** Four times the default of `queued.max.messages.kbytes`. */
const TRIAL_BYTES = 256 * 1024 * 1024;
/** Ending the delay too early costs a sleep, so the trial grows by this factor each time that happens. */
const TRIAL_GROWTH = 8;
/** A client that takes this long to send its next fetch has paused. */
const PAUSE_MS = 200;

interface PacedConnection {
  respondedMs: number;
  bytesSincePause: number;
  trialBytes: number;
}

type Client = Pick<RequestContext, 'connectionId' | 'clientSoftwareName' | 'onConnectionClosed'>;

export class FetchPacing {
  readonly #clock: Clock;
  readonly #connections = new Map<string, PacedConnection>();

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /** Records a response with this many record bytes, and returns how long to delay it. */
  delayMs(client: Client, bytes: number, arrivedMs: number): number {
    if (bytes <= PACED_BYTES || !client.clientSoftwareName.startsWith(PACED_CLIENT)) return 0;
    const connection = this.#connections.get(client.connectionId) ?? this.#add(client, arrivedMs);
    if (arrivedMs - connection.respondedMs >= PAUSE_MS) {
      if (connection.bytesSincePause > connection.trialBytes) connection.trialBytes *= TRIAL_GROWTH;
      connection.bytesSincePause = 0;
    }
    connection.respondedMs = this.#clock.monotonicMs();
    connection.bytesSincePause += bytes;
    return connection.bytesSincePause > connection.trialBytes ? 0 : PACE_MS;
  }

  #add(client: Client, arrivedMs: number): PacedConnection {
    const { connectionId } = client;
    const connection = { respondedMs: arrivedMs, bytesSincePause: 0, trialBytes: TRIAL_BYTES };
    this.#connections.set(connectionId, connection);
    client.onConnectionClosed(() => this.#connections.delete(connectionId));
    return connection;
  }
}
