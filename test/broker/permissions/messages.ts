/**
 * Adapts requests to each version, and formats responses as one line with only the fields that both brokers must agree
 * on.
 */
import { ZERO_UUID } from '../../../src/base/uuid.ts';
import type { ApiName } from '../../../src/protocol/apis.ts';
import { errorName } from '../../../src/protocol/error-codes.ts';
import { type FieldSpec, inVersions, type Message, type StructSpec } from '../../../src/protocol/schema.ts';
import { operationNames } from './permissions.ts';

export interface Api {
  readonly request: Message;
  readonly response: Message;
}

export async function apiNamed(name: ApiName): Promise<Api> {
  const file = name.replace(/(?<=.)[A-Z]/g, (letter) => `-${letter}`).toLowerCase();
  const messages = await import(`../../../src/protocol/messages/${file}.ts`);
  const prefix = name[0]?.toLowerCase() + name.slice(1);
  return { request: messages[`${prefix}Request`], response: messages[`${prefix}Response`] };
}

/** The body without the fields that this version lacks. */
export function forVersion(struct: StructSpec, version: number, body: object): object {
  const entries = Object.entries(body).flatMap(([name, value]) => {
    const spec = struct.fields[name]?.spec;
    if (spec === undefined || !inVersions(spec.versions, version)) return [];
    const { type } = spec;
    if (typeof type === 'string' || value === null) return [[name, value]];
    const inner = (one: object) => forVersion(type, version, one);
    return [[name, Array.isArray(value) ? value.map(inner) : inner(value as object)]];
  });
  return Object.fromEntries(entries);
}

/** Fields that vary between runs. Only the sign of a number or the presence of a string is shown. */
const VARYING = new Set(
  (
    'host port clusterId producerId producerEpoch logDir totalBytes usableBytes partitionSize offset timestamp ' +
    'baseOffset logAppendTimeMs logStartOffset highWatermark lastStableOffset lowWatermark endOffset leaderEpoch currentLeaderEpoch ' +
    'lastTimestamp transactionStartTimeMs logEndOffset lastFetchTimestamp lastCaughtUpTimestamp replicaDirectoryId ' +
    'clientInstanceId subscriptionId'
  ).split(' '),
);

export class ResponseText {
  readonly #version: number;
  readonly #nameOfId: (id: string) => string;
  readonly #hidden: ReadonlySet<string>;

  constructor(version: number, nameOfId: (id: string) => string, hidden: readonly string[]) {
    this.#version = version;
    this.#nameOfId = nameOfId;
    this.#hidden = new Set(['throttleTimeMs', ...hidden]);
  }

  of(struct: StructSpec, value: object): string {
    const shown: string[] = [];
    for (const [name, { spec }] of Object.entries(struct.fields)) {
      if (this.#hidden.has(name) || !inVersions(spec.versions, this.#version)) continue;
      const text = this.#field(name, spec, (value as Readonly<Record<string, unknown>>)[name]);
      if (text !== null) shown.push(`${name}: ${text}`);
    }
    return `{${shown.join(', ')}}`;
  }

  /** Returns null for uninformative values: no error, or the default. */
  #field(name: string, { type, array, hasDefault, default: standard }: FieldSpec, value: unknown): string | null {
    if (value === null) return hasDefault && standard === null ? null : 'null';
    if (array) {
      const all = (value as unknown[]).map((one) =>
        typeof type === 'string' ? this.#primitive(name, type, one) : this.of(type, one as object),
      );
      return all.length === 0 ? null : `[${all.sort().join(', ')}]`;
    }
    if (typeof type !== 'string') return notEmpty(this.of(type, value as object));
    if (type === 'int16' && /errorCode$/i.test(name)) return value === 0 ? null : errorName(value as number);
    if (type === 'uuid' && value === ZERO_UUID) return null;
    if (hasDefault && value === standard) return null;
    return this.#primitive(name, type, value);
  }

  #primitive(name: string, type: string, value: unknown): string {
    if (type === 'uuid') return VARYING.has(name) ? '*' : this.#nameOfId(value as string);
    if (type === 'bytes' || type === 'records') return (value as Uint8Array).length === 0 ? 'empty' : '*';
    if (/AuthorizedOperations$/i.test(name)) return operationNames(value as number);
    if (VARYING.has(name)) return (typeof value === 'string' ? value === '' : Number(value) < 0) ? String(value) : '*';
    return typeof value === 'string' ? JSON.stringify(withoutRequestDump(value)) : String(value);
  }
}

function notEmpty(text: string): string | null {
  return text === '{}' ? null : text;
}

/**
 * Kafka's messages include Java's rendering of the request, with ports and buffers. This replaces it with the API and
 * user.
 */
function withoutRequestDump(text: string): string {
  return text.replace(/^Request .* needs (\w+) permission( on the cluster)?\.$/s, 'Request … needs $1 permission.');
}
