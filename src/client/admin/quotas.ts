/** Describes and changes the quotas of users, client ids and IP addresses. */
import { api } from '../../network/api.ts';
import { alterClientQuotasRequest, alterClientQuotasResponse } from '../../protocol/messages/alter-client-quotas.ts';
import {
  describeClientQuotasRequest,
  describeClientQuotasResponse,
} from '../../protocol/messages/describe-client-quotas.ts';
import type { ClusterClient } from '../cluster/cluster-client.ts';
import { throwOnError } from '../error-text.ts';

const DESCRIBE_CLIENT_QUOTAS = api(describeClientQuotasRequest, describeClientQuotasResponse);
const ALTER_CLIENT_QUOTAS = api(alterClientQuotasRequest, alterClientQuotasResponse);

export type QuotaEntityType = 'user' | 'client-id' | 'ip';

/** The combinations of entity types that can have a quota. */
export const QUOTA_ENTITIES: readonly (readonly QuotaEntityType[])[] = [
  ['user'],
  ['client-id'],
  ['user', 'client-id'],
  ['ip'],
];

/** One part of a quota entity. A null `name` is the default, which applies to every entity without its own quota. */
export interface QuotaEntityPart {
  readonly type: QuotaEntityType;
  readonly name: string | null;
}

/** One part of a quota filter. Without `name`, every entity of the type matches, including the default. */
export interface QuotaFilterPart {
  readonly type: QuotaEntityType;
  readonly name?: string | null;
}

/** The quotas of one entity, keyed by name, such as `producer_byte_rate`. */
export interface ClientQuotas {
  readonly entity: readonly QuotaEntityPart[];
  readonly values: ReadonlyMap<string, number>;
}

const MATCH = { exact: 0, default: 1, any: 2 } as const;

/** Returns the quotas of entities that consist of exactly these parts. */
export async function describeClientQuotas(
  cluster: ClusterClient,
  filter: readonly QuotaFilterPart[],
): Promise<ClientQuotas[]> {
  const components = filter.map(({ type, name }) => ({
    entityType: type,
    matchType: name === undefined ? MATCH.any : name === null ? MATCH.default : MATCH.exact,
    match: name ?? null,
  }));
  const response = await cluster.call(
    DESCRIBE_CLIENT_QUOTAS,
    { components, strict: true },
    { operation: 'describeClientQuotas' },
  );
  throwOnError(response.errorCode, response.errorMessage);
  return (response.entries ?? []).map(({ entity, values }) => ({
    entity: entity.map(({ entityType, entityName }) => ({ type: entityType as QuotaEntityType, name: entityName })),
    values: new Map(values.map(({ key, value }) => [key, value])),
  }));
}

/** `null` removes a quota. */
export async function alterClientQuotas(
  cluster: ClusterClient,
  entity: readonly QuotaEntityPart[],
  changes: ReadonlyMap<string, number | null>,
  options: { readonly validateOnly?: boolean } = {},
): Promise<void> {
  const response = await cluster.call(
    ALTER_CLIENT_QUOTAS,
    {
      entries: [
        {
          entity: entity.map(({ type, name }) => ({ entityType: type, entityName: name })),
          ops: [...changes].map(([key, value]) => ({ key, value: value ?? 0, remove: value === null })),
        },
      ],
      validateOnly: options.validateOnly ?? false,
    },
    { operation: 'alterClientQuotas' },
  );
  for (const { errorCode, errorMessage } of response.entries) {
    throwOnError(errorCode, errorMessage);
  }
}
