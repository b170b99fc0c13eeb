/** Requests by API and connections by listener, across the broker's and the controller's listeners. */

import { type Metric, metricsOf, type Sample } from '../../http/metrics/metric.ts';
import type { ListenerMetrics } from '../../network/server/network-metrics.ts';
import type { OldClients } from '../../network/server/old-clients.ts';
import type { ApiMetrics, RequestMetrics } from '../../network/server/request-metrics.ts';
import type { RequestServer } from '../../network/server/request-server.ts';
import type { ServerConnection } from '../../network/server/server-connection.ts';
import { errorName } from '../../protocol/error-codes.ts';
import type { NodeListeners } from '../listeners/node-listeners.ts';

const requests = metricsOf<RequestMetrics>();

type Phase = 'requestQueue' | 'local' | 'remote' | 'responseQueue' | 'responseSend' | 'total';

const perApi = (name: string, help: string, phase: Phase): Metric<RequestMetrics> =>
  requests.summary(
    `kafka.network:type=RequestMetrics,name=${name},request=*`,
    `${help}, in milliseconds.`,
    function* (metrics) {
      for (const api of metrics.apis()) yield [api[phase], api.name];
    },
  );

function* byVersion({ name, requests: versions }: ApiMetrics): Generator<Sample> {
  for (const [version, count] of versions.entries()) if (count !== undefined) yield [count, name, version];
}

export const REQUEST_ROWS: readonly Metric<RequestMetrics>[] = [
  requests.counter(
    'kafka.network:type=RequestMetrics,name=RequestsPerSec,request=*,version=*',
    'Completed requests. Fetch requests are also counted as FetchConsumer or FetchFollower.',
    function* (metrics) {
      for (const api of metrics.apis()) yield* byVersion(api);
    },
  ),
  requests.counter(
    'kafka.network:type=RequestMetrics,name=ErrorsPerSec,request=*,error=*',
    'Error codes in responses, including NONE. Each error code field in a response is counted.',
    function* (metrics) {
      for (const { name, errors } of metrics.apis()) {
        for (const [code, count] of errors) yield [count, name, errorName(code)];
      }
    },
  ),
  perApi('TotalTimeMs', 'Time from receiving the last byte of a request to its response', 'total'),
  perApi('RequestQueueTimeMs', 'Time that a request waits for earlier requests', 'requestQueue'),
  perApi('LocalTimeMs', 'Time that this node spends processing a request', 'local'),
  perApi('RemoteTimeMs', 'Time that a request waits for followers, records or the controller', 'remote'),
  perApi('ResponseQueueTimeMs', 'Time that a response waits for earlier responses', 'responseQueue'),
  perApi('ResponseSendTimeMs', 'Time to read the records of a response and send it', 'responseSend'),
];

type Servers = readonly RequestServer[];

const { gauge, rate } = metricsOf<Servers>();

function* connections(servers: Servers): Generator<ServerConnection> {
  for (const server of servers) yield* server.connections;
}

/** Counts connections, grouped by their labels. */
function counted(servers: Servers, labels: (connection: ServerConnection) => readonly string[]): Sample[] {
  const groups = new Map<string, { readonly labels: readonly string[]; count: number }>();
  for (const connection of connections(servers)) {
    const own = labels(connection);
    const key = JSON.stringify(own);
    const group = groups.get(key) ?? { labels: own, count: 0 };
    group.count++;
    groups.set(key, group);
  }
  return Array.from(groups.values(), (group) => [group.count, ...group.labels]);
}

const total = (servers: Servers, of: (server: RequestServer) => number): number =>
  servers.reduce((sum, server) => sum + of(server), 0);

function* byListener(servers: Servers, of: (listener: ListenerMetrics) => number): Generator<Sample> {
  for (const { metrics } of servers) for (const [name, listener] of metrics.listeners) yield [of(listener), name];
}

function queued(servers: Servers, of: (connection: ServerConnection) => number): number {
  let count = 0;
  for (const connection of connections(servers)) count += of(connection);
  return count;
}

const software = ({ clientSoftwareName, clientSoftwareVersion, listenerName }: ServerConnection) => {
  return [clientSoftwareName, clientSoftwareVersion, listenerName];
};

const SOCKETS = 'kafka.server:type=socket-server-metrics';

export const CONNECTION_ROWS: readonly Metric<Servers>[] = [
  gauge(`${SOCKETS},listener=* connection-count`, 'Open connections.', (servers) =>
    counted(servers, ({ listenerName }) => [listenerName]),
  ),
  rate(`${SOCKETS},listener=* connection-creation-rate`, 'Connections accepted per second.', (servers) =>
    byListener(servers, ({ connectionsAccepted }) => connectionsAccepted),
  ),
  rate(`${SOCKETS},listener=* connection-close-rate`, 'Connections closed per second.', (servers) =>
    byListener(servers, ({ connectionsClosed }) => connectionsClosed),
  ),
  gauge(
    'kafka_server_socketservermetrics_connections{client_software_name,client_software_version,listener}',
    'Open connections by client software name and version.',
    (servers) => counted(servers, software),
  ),
  gauge(
    'kafka_server_socket_server_metrics_connections_software{clientSoftwareName,clientSoftwareVersion,listener}',
    'Open connections by client software name and version, for dashboards that use camel-case labels.',
    (servers) => counted(servers, software),
  ),
  gauge(
    'kafka.network:type=RequestChannel,name=RequestQueueSize',
    'Requests received but not yet started.',
    (servers) => queued(servers, ({ queuedRequests }) => queuedRequests),
  ),
  gauge(
    'kafka.network:type=RequestChannel,name=ResponseQueueSize',
    'Completed responses queued behind earlier ones.',
    (servers) => queued(servers, ({ queuedResponses }) => queuedResponses),
  ),
  gauge('kafka.network:type=SocketServer,name=MemoryPoolUsed', 'Memory used by requests, in bytes.', (servers) => {
    return total(servers, ({ memory }) => memory.requests.bytes + memory.arriving.bytes);
  }),
];

type Listeners = Pick<NodeListeners, 'servers' | 'rejections'>;

const logins = metricsOf<Listeners>();

function* failedAuthentications({ servers, rejections }: Listeners): Generator<Sample> {
  for (const { metrics } of servers) {
    for (const name of metrics.listeners.keys()) yield [rejections.failedAuthentications.get(name) ?? 0, name];
  }
}

export const AUTHENTICATION_ROWS: readonly Metric<Listeners>[] = [
  logins.counter(
    `${SOCKETS},listener=* failed-authentication-total`,
    'Failed SASL authentications and TLS handshakes.',
    failedAuthentications,
  ),
  logins.rate(
    `${SOCKETS},listener=* failed-authentication-rate`,
    'Failed authentications per second.',
    failedAuthentications,
  ),
];

export const OLD_CLIENT_ROWS = [
  metricsOf<OldClients>().counter(
    'kts_network_old_requests_total{request,outcome}',
    'Requests in a version that Apache Kafka 4 does not accept. The outcome is served or rejected.',
    function* (oldClients) {
      for (const outcome of ['served', 'rejected'] as const) {
        for (const [request, count] of oldClients[outcome]) yield [count, request, outcome];
      }
    },
  ),
];

const paths = metricsOf<Pick<NodeListeners, 'zeroCopy' | 'threadCount'>>();

export const DATA_PATH_ROWS = [
  paths.gauge(
    'kts_network_zero_copy_active',
    '1 if the kernel sends large fetch responses from the segment files, and 0 if they are copied. Absent until the first such response on a plaintext listener.',
    function* ({ zeroCopy }) {
      if (zeroCopy.isActive !== null) yield [Number(zeroCopy.isActive)];
    },
  ),
  paths.counter(
    'kts_network_zero_copy_bytes_total',
    'Record bytes sent without copying.',
    ({ zeroCopy }) => zeroCopy.bytes,
  ),
  paths.gauge('kts_network_threads', 'Network threads that are running.', ({ threadCount }) => threadCount),
];
