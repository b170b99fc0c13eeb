/** Every broker API can encode an error response in every version. An encoding failure would close the connection. */
import { expect, it } from 'vitest';
import { brokerRows } from '../../../src/broker/handlers/broker-rows.ts';
import { groupHandlers } from '../../../src/broker/handlers/group/group-handlers.ts';
import { shareRows } from '../../../src/broker/handlers/share/share-rows.ts';
import { shareStateRows } from '../../../src/broker/handlers/share/share-state-rows.ts';
import { transactionHandlers } from '../../../src/broker/handlers/transaction/transaction-handlers.ts';
import type { ApiRow, RequestContext } from '../../../src/network/server/handler.ts';
import { decodeMessage, encodeMessage } from '../../../src/protocol/codec.ts';
import { ErrorCode } from '../../../src/protocol/error-codes.ts';
import { type FieldSpec, parseVersions, type StructSpec } from '../../../src/protocol/schema.ts';

const EMPTY: Readonly<Record<string, unknown>> = {
  bool: false,
  string: '',
  uuid: 'AAAAAAAAAAAAAAAAAAAAAA',
  bytes: Buffer.alloc(0),
  records: Buffer.alloc(0),
};

function oneOf({ type }: FieldSpec, name: string, version: number): unknown {
  if (typeof type === 'object') return structOf(type.fields, version);
  // ListOffsets timestamps are the only bigint fields.
  return EMPTY[type] ?? (name === 'timestamp' ? 1n : 1);
}

/** Each array has one element, so that the response is not empty. */
function structOf(fields: StructSpec['fields'], version: number): Record<string, unknown> {
  const value: Record<string, unknown> = {};
  for (const [name, { spec }] of Object.entries(fields)) {
    const versions = parseVersions(spec.versions);
    const isKnown = versions !== null && version >= versions.min && version <= versions.max;
    if (!isKnown) {
      if (!spec.hasDefault) value[name] = spec.array ? [] : (EMPTY[`${spec.type}`] ?? 0);
    } else if (spec.array) value[name] = [oneOf(spec, name, version)];
    else if (!spec.hasDefault) value[name] = oneOf(spec, name, version);
  }
  return value;
}

function rejected(row: ApiRow, apiVersion: number): unknown {
  const asked = structOf(row.request.fields, apiVersion) as never;
  const request = decodeMessage(row.request, apiVersion, encodeMessage(row.request, apiVersion, asked)) as never;
  const context = { apiKey: row.apiKey, apiVersion, principal: { type: 'User', name: 'a' } } as RequestContext;
  return row.errorResponse(request, ErrorCode.CLUSTER_AUTHORIZATION_FAILED, 'why', context);
}

it('can be encoded in every version', () => {
  const deps = { controller: {}, authorization: {}, config: {}, runtime: {} } as never;
  const rows = [
    ...brokerRows(deps),
    ...shareRows(deps),
    ...shareStateRows(deps),
    ...groupHandlers(deps),
    ...transactionHandlers(deps),
  ];
  expect(rows.length).toBeGreaterThan(50);
  for (const row of rows) {
    const { min = 0, max = 0 } = row.request.validVersions ?? {};
    for (let version = min; version <= max; version++) {
      const write = () => encodeMessage(row.response, version, rejected(row, version) as never);
      expect(write, `${row.name} v${version}`).not.toThrow();
    }
  }
});
