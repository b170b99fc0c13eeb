/** A schema registry whose topic is a list in memory. It serves the real REST API, and needs no broker. */
import { onTestFinished } from 'vitest';
import { createApp } from '../../src/addons/registry/http/app.ts';
import { Registration } from '../../src/addons/registry/registration.ts';
import { SchemaParser } from '../../src/addons/registry/schema-parser.ts';
import type { LogRecord } from '../../src/addons/registry/store/records.ts';
import type { Change, SchemaLog } from '../../src/addons/registry/store/schema-log.ts';
import { RegistryState } from '../../src/addons/registry/store/state.ts';
import { LOGIN_LIMITS } from '../../src/http/basic-login.ts';
import { LoginThrottle } from '../../src/http/login-throttle.ts';
import { serveHttp } from '../../src/http/server.ts';
import { nodeRuntime as runtime } from '../../src/runtime/node/node-runtime.ts';
import { RegistryClient } from '../../src/schemas/registry-client.ts';
import { callRegistry, type TestRegistry } from './schema-registry.ts';

export interface MemoryRegistry extends Pick<TestRegistry, 'url' | 'call'> {
  readonly client: RegistryClient;
  readonly state: RegistryState;
  /** The contents of the topic. */
  readonly records: readonly LogRecord[];
}

interface MemoryRegistryOptions {
  readonly defaultLevel?: string;
  /** The records that the topic already has. */
  readonly records?: readonly LogRecord[];
  /** Fields that the registry drops from what it stores, as other registries do. */
  readonly drops?: readonly string[];
}

/** The registry stops when the test ends. */
export async function startMemoryRegistry(options: MemoryRegistryOptions = {}): Promise<MemoryRegistry> {
  const state = new RegistryState();
  const records: LogRecord[] = [];
  const append = ({ key, value, inherits }: LogRecord): void => {
    const kept = (name: string, field: unknown) => (options.drops?.includes(name) ? undefined : field);
    const record = { key, value: value && options.drops ? JSON.stringify(JSON.parse(value), kept) : value };
    records.push(record);
    state.replay(record.key, record.value, inherits);
  };
  for (const record of options.records ?? []) append(record);
  const log: Pick<SchemaLog, 'change' | 'refresh'> = {
    refresh: async () => false,
    async change<Result>(plan: () => Change<Result> | Promise<Change<Result>>) {
      const change = await plan();
      for (const record of change.records) append(record);
      return change.result;
    },
  };
  const shared = {
    state,
    parser: new SchemaParser(state),
    defaultLevel: options.defaultLevel ?? 'BACKWARD',
    runtime,
    warn: () => {},
  };
  const app = createApp(
    { ...shared, log: log as SchemaLog, registration: new Registration(shared), isModeMutable: true, clusterId: '' },
    {
      ...{ auth: undefined, openPaths: [], hostName: undefined, allowedOrigins: [], allowedMethods: [] },
      ...{ reliesOnLoopback: true, throttle: new LoginThrottle(runtime.clock, LOGIN_LIMITS), warn: console.error },
    },
  );
  const server = await serveHttp({ host: '127.0.0.1', port: 0 }, app);
  onTestFinished(() => server.close());
  const url = `http://127.0.0.1:${server.port}`;
  return { url, call: callRegistry(url), client: new RegistryClient({ url }), state, records };
}
