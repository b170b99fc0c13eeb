/** The routes of Connect's REST API, with the status codes and messages of Java's worker. */

import { excerpt } from '../../../base/excerpt.ts';
import { isObject } from '../../../base/is-object.ts';
import { PROMETHEUS_TYPE } from '../../../base/prometheus-text.ts';
import { KAFKA_COMMIT, KAFKA_VERSION } from '../../../base/versions.ts';
import { waitAtMost } from '../../../client/wait-at-most.ts';
import type { Exposition } from '../../../http/metrics/exposition.ts';
import { alterOffsets, readOffsets, resetOffsets } from '../tasks/offsets/connector-offsets.ts';
import { formatOffsets, parseOffsetsRequest } from '../tasks/offsets/offset-json.ts';
import { describeKeys, validateConnector } from '../tasks/validate.ts';
import { configPatch, flatConfig, namedConnector, newConnector } from '../worker/connector-request.ts';
import {
  configOf,
  connectorInfo,
  connectorStatus,
  taskInfos,
  taskStatus,
  type WorkerParts,
} from '../worker/connector-views.ts';
import { checkNamedFiles } from '../worker/file-access.ts';
import type { Operations } from '../worker/operations.ts';
import { connectorType, entryVersion } from '../worker/plugin-info.ts';
import { RequestError } from '../worker/request-error.ts';
import type { TargetState } from '../worker/state/config-state.ts';
import type { Reply, RestRequest } from './request.ts';

/** How long a read waits for the changes of other workers, before it responds with the state that it has. */
const REFRESH_MS = 2_000;

export interface RouteDeps extends WorkerParts {
  readonly operations: Operations;
  readonly metrics: Exposition<WorkerParts>;
  readonly clusterId: string;
  readonly tracksTopics: boolean;
  readonly allowsTopicReset: boolean;
}

export type Handler = (request: RestRequest, deps: RouteDeps) => Reply | Promise<Reply>;
type Method = 'GET' | 'POST' | 'PUT' | 'PATCH' | 'DELETE';

export const STARTING: Reply = { status: 503, body: { status: 'starting', message: 'Worker is still starting up.' } };

function health({ herder }: RouteDeps): Reply {
  if (!herder.hasStarted) return STARTING;
  if (herder.problem === undefined) {
    return { body: { status: 'healthy', message: 'Worker has completed startup and is ready to handle requests.' } };
  }
  return { status: 500, body: { status: 'unhealthy', message: `Worker cannot reach its group: ${herder.problem}` } };
}

function read(view: (request: RestRequest, deps: RouteDeps) => unknown): Handler {
  return async (request, deps) => {
    const { host, store, herder } = deps;
    if (herder.problem === undefined) {
      const reads = Promise.allSettled([store.configLog.catchUp(), store.statusLog.catchUp()]);
      await waitAtMost(host.runtime.timers, REFRESH_MS, reads);
    }
    return { body: await view(request, deps) };
  };
}

function listConnectors(request: RestRequest, deps: RouteDeps): unknown {
  const names = [...deps.store.configs.connectors.keys()];
  const expansions = request.queries('expand');
  if (expansions.length === 0) return names;
  const expand = (name: string) => ({
    ...(expansions.includes('status') && { status: connectorStatus(deps, name) }),
    ...(expansions.includes('info') && { info: connectorInfo(deps, name) }),
  });
  return Object.fromEntries(names.map((name) => [name, expand(name)]));
}

function created(name: string, body: object): Reply {
  return { status: 201, body, location: `/connectors/${encodeURIComponent(name)}` };
}

function setTarget(state: TargetState, status: number): Handler {
  return async ({ name }, { operations }) => {
    await operations.setTarget(name, state);
    return { status };
  };
}

function requireTracking({ tracksTopics }: RouteDeps): void {
  if (!tracksTopics) throw new RequestError(403, 'Topic tracking is disabled.');
}

function offsetsModified(deps: RouteDeps, name: string, verb: 'altered' | 'reset'): Reply {
  const isSink = connectorType(deps.host.plugins, deps.store.configs.connectors.get(name)?.config) === 'sink';
  const message = isSink
    ? `The Connect framework-managed offsets for this connector have been ${verb} successfully. However, if this connector manages offsets externally, they will need to be manually ${verb} in the system that the connector uses.`
    : `The offsets for this connector have been ${verb} successfully`;
  return { body: { message } };
}

async function listPlugins(request: RestRequest, { host }: RouteDeps): Promise<Reply> {
  const isListed = (type: string): boolean =>
    !request.flag('connectorsOnly', true) || ['source', 'sink'].includes(type);
  const entries = host.plugins.entries.filter(({ type }) => isListed(type));
  const described = entries.map(async (entry) => {
    return { class: entry.className, type: entry.type, version: await entryVersion(entry) };
  });
  return { body: await Promise.all(described) };
}

async function validate(request: RestRequest, { host, store }: RouteDeps): Promise<Reply> {
  const config = flatConfig(await request.object());
  const included = config['connector.class'];
  const { name } = request;
  const isSame = (other: string): boolean =>
    host.plugins.find(other, 'connector') === host.plugins.find(name, 'connector');
  if (included !== undefined && !isSame(included)) {
    throw new RequestError(
      400,
      `Included connector type ${excerpt(included, 200)} does not match request type ${name}`,
    );
  }
  checkNamedFiles(host, config);
  return { body: await validateConnector(host, config, store.configs.connectors) };
}

async function sendSignal(request: RestRequest, { operations }: RouteDeps): Promise<Reply> {
  const { type, data = {} } = await request.object();
  if (typeof type !== 'string' || !isObject(data)) {
    throw new RequestError(400, 'A signal needs a string in "type", and may have an object in "data"');
  }
  return {
    status: 202,
    body: await operations.signal({ connector: request.name, task: request.task }, { type, data }),
  };
}

export const ROUTES: Readonly<Record<string, Readonly<Partial<Record<Method, Handler>>>>> = {
  '/': {
    GET: (_, { clusterId }) => ({
      body: { version: KAFKA_VERSION, commit: KAFKA_COMMIT, kafka_cluster_id: clusterId },
    }),
  },
  '/health': { GET: (_, deps) => health(deps) },
  '/metrics': {
    GET: async (_, { metrics }) => ({
      body: (await Array.fromAsync(metrics.text())).join(''),
      contentType: PROMETHEUS_TYPE,
    }),
  },
  '/connectors': {
    GET: read(listConnectors),
    async POST(request, { operations }) {
      const connector = newConnector(await request.object());
      return created(connector.name, await operations.create(connector));
    },
  },
  '/connectors/:name': {
    GET: read(({ name }, deps) => connectorInfo(deps, name)),
    async DELETE({ name }, { operations }) {
      await operations.delete(name);
      return { status: 204 };
    },
  },
  '/connectors/:name/config': {
    GET: read(({ name }, deps) => configOf(deps, name)),
    async PUT(request, { operations }) {
      const { isNew, info } = await operations.put(namedConnector(request.name, flatConfig(await request.object())));
      return isNew ? created(request.name, info) : { body: info };
    },
    async PATCH(request, { operations }) {
      return { body: await operations.patch(request.name, configPatch(await request.object())) };
    },
  },
  '/connectors/:name/status': { GET: read(({ name }, deps) => connectorStatus(deps, name)) },
  '/connectors/:name/pause': { PUT: setTarget('PAUSED', 202) },
  '/connectors/:name/resume': { PUT: setTarget('STARTED', 202) },
  '/connectors/:name/stop': { PUT: setTarget('STOPPED', 204) },
  '/connectors/:name/restart': {
    async POST(request, { operations }) {
      const includeTasks = request.flag('includeTasks');
      const onlyFailed = request.flag('onlyFailed');
      const body = await operations.restart({ connector: request.name, includeTasks, onlyFailed });
      return includeTasks || onlyFailed ? { status: 202, body } : { status: 204 };
    },
  },
  '/connectors/:name/tasks': { GET: read(({ name }, deps) => taskInfos(deps, name)) },
  '/connectors/:name/tasks/:task/status': {
    GET: read(({ name, task }, deps) => taskStatus(deps, { connector: name, task })),
  },
  '/connectors/:name/tasks/:task/restart': {
    async POST({ name, task }, { operations }) {
      await operations.restart({ connector: name, task, includeTasks: true, onlyFailed: false });
      return { status: 204 };
    },
  },
  '/connectors/:name/tasks/:task/signals': { POST: sendSignal },
  '/connectors/:name/topics': {
    GET: read(({ name }, deps) => {
      requireTracking(deps);
      return { [name]: { topics: [...deps.store.statuses.topics(name)] } };
    }),
  },
  '/connectors/:name/topics/reset': {
    async PUT({ name }, deps) {
      requireTracking(deps);
      if (!deps.allowsTopicReset) throw new RequestError(403, 'Topic tracking reset is disabled.');
      await deps.operations.resetTopics(name);
      return { status: 202 };
    },
  },
  '/connectors/:name/offsets': {
    GET: read(async ({ name }, deps) => formatOffsets(await readOffsets(deps.host, name, configOf(deps, name)))),
    async PATCH(request, deps) {
      const { name } = request;
      const changes = parseOffsetsRequest(await request.text());
      await deps.operations.modifyOffsets(name, (config) => alterOffsets(deps.host, name, config, changes));
      return offsetsModified(deps, name, 'altered');
    },
    async DELETE({ name }, deps) {
      await deps.operations.modifyOffsets(name, (config) => resetOffsets(deps.host, name, config));
      return offsetsModified(deps, name, 'reset');
    },
  },
  '/connector-plugins': { GET: listPlugins },
  '/connector-plugins/:name/config': {
    async GET({ name }, { host }) {
      const entry = host.plugins.find(name);
      if (entry === undefined) throw new RequestError(404, `Unknown plugin ${name}.`);
      return { body: describeKeys((await entry.load()).config) };
    },
  },
  '/connector-plugins/:name/config/validate': { PUT: validate },
};
