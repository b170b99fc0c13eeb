/** A request server's counters, over all its listeners. Times and errors per API are in request-metrics.ts. */
export class NetworkMetrics {
  /** By listener name. */
  readonly listeners = new Map<string, ListenerMetrics>();
  connectionsAccepted = 0;
  connectionsOpen = 0;
  connectionsRefused = 0;
  connectionsIdleClosed = 0;
  bytesIn = 0;
  bytesOut = 0;
  requests = 0;
  responses = 0;
  /** Connections closed because they sent bytes that are not Kafka's protocol. */
  protocolErrors = 0;
  /**
   * How often a connection was paused, because of its own queued requests, the request memory limit, or its unread
   * responses.
   */
  pauses = 0;
}

export interface ListenerMetrics {
  connectionsAccepted: number;
  connectionsClosed: number;
}
