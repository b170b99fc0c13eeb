/** Starts schema registries in the test's process, and sends them raw requests. */
import { registryConfig } from '../../src/addons/registry/config.ts';
import { type RunningRegistry, startRegistry } from '../../src/addons/registry/registry.ts';
import { nodeRuntime } from '../../src/runtime/node/node-runtime.ts';
// The registry loads a format during its first write. On a busy machine, compiling it could exceed the write timeout.
import '../../src/schemas/avro/avro-schema.ts';
import '../../src/schemas/json-schema/json-schema.ts';
import '../../src/schemas/protobuf/protobuf-schema.ts';

export interface TestRegistry extends RunningRegistry, AsyncDisposable {
  readonly log: string[];
  /** Returns the parsed body of a success, and `error_code` otherwise. */
  call(method: string, path: string, body?: object): Promise<unknown>;
}

export async function startTestRegistry(
  bootstrapServers: string,
  topic: string,
  properties: Readonly<Record<string, string>> = {},
): Promise<TestRegistry> {
  const all = { port: '0', 'kafkastore.bootstrap.servers': bootstrapServers, 'kafkastore.topic': topic, ...properties };
  const config = await registryConfig(new Map(Object.entries(all)), {}, nodeRuntime.files);
  const log: string[] = [];
  const registry = await startRegistry({ config, runtime: nodeRuntime, log: (line) => log.push(line) });
  return { ...registry, log, call: callRegistry(registry.url), [Symbol.asyncDispose]: registry.close };
}

export function callRegistry(url: string): TestRegistry['call'] {
  return async (method, path, body) => {
    const headers = { 'content-type': 'application/json' };
    const response = await fetch(url + path, { method, headers, body: body ? JSON.stringify(body) : null });
    const json = (await response.json()) as { error_code?: number };
    return response.ok ? json : json.error_code;
  };
}

/** A rule set that encrypts the fields with the tag PII. */
export const ENCRYPTION = { domainRules: [{ name: 'hide', type: 'ENCRYPT', tags: ['PII'] }] };

/** The text of an Avro record as a registry stores it. A field is `name:type`, or `name:type=default`. */
export function avroRecord(name: string, ...fields: readonly string[]): string {
  const parsed = fields.map((field) => {
    const [fieldName, type, fallback] = field.split(/[:=]/);
    return { name: fieldName, type, default: fallback === undefined ? undefined : JSON.parse(fallback) };
  });
  return JSON.stringify({ type: 'record', name, fields: parsed });
}
