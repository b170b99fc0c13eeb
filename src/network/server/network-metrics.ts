/** Plain counters of a request server, over all its listeners. Times and errors by API stand in request-metrics.ts. */
export class NetworkMetrics {
  /** By the listener's name. */
  readonly listeners = new Map<string, ListenerMetrics>();
  connectionsAccepted = 0;
  connectionsOpen = 0;
  connectionsRefused = 0;
  connectionsIdleClosed = 0;
  bytesIn = 0;
  bytesOut = 0;
  requests = 0;
  responses = 0;
  /** Connections ended over bytes that are not Kafka's protocol. */
  protocolErrors = 0;
  /** Handlers that failed with something other than a KafkaError. */
  handlerFailures = 0;
  /** Times that a connection's reading was stopped: its own requests, all requests' memory, or its unread answers. */
  pauses = 0;
}

export interface ListenerMetrics {
  connectionsAccepted: number;
  connectionsClosed: number;
}
