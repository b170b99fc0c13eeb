/** Client quotas: the broker describes them from its metadata and forwards changes to the controller. */

import { mapInSteps, type PureSteps } from '../../base/steps.ts';
import { clientQuotasByEntity, type EntityQuotas, type QuotaEntityPart } from '../../metadata/client-quotas.ts';
import type { VerbatimRecords } from '../../metadata/image.ts';
import { type ApiRow, apiRow, SlicedResponse } from '../../network/server/handler.ts';
import { ErrorCode } from '../../protocol/error-codes.ts';
import { KafkaError } from '../../protocol/kafka-error.ts';
import {
  type DescribeClientQuotasRequest,
  describeClientQuotasRequest,
  describeClientQuotasResponse,
} from '../../protocol/messages/describe-client-quotas.ts';
import type { Encodable } from '../../protocol/schema.ts';
import { Operation } from '../../security/authorizer/acl.ts';
import { ALTER_CLIENT_QUOTAS } from '../../shared-handlers/controller-apis.ts';
import type { BrokerServices } from '../services.ts';
import { forwardedRow } from './forwarded.ts';

const MATCH = { exact: 0, default: 1, specified: 2 } as const;
const TYPES = ['ip', 'user', 'client-id'];

type Component = DescribeClientQuotasRequest['components'][number];
/** The required name for each entity type: a name, null for the default entity, or undefined for any. */
type Filter = ReadonlyMap<string, string | null | undefined>;

function reject(message: string, code: number = ErrorCode.INVALID_REQUEST): never {
  throw new KafkaError(code, message);
}

function wantedName({ matchType, match }: Component): string | null | undefined {
  switch (matchType) {
    case MATCH.exact:
      return match ?? reject('Request specified MATCH_TYPE_EXACT, but set match string to null.');
    case MATCH.default:
      if (match !== null) reject('Request specified MATCH_TYPE_DEFAULT, but also specified a match string.');
      return null;
    case MATCH.specified:
      if (match !== null) reject('Request specified MATCH_TYPE_SPECIFIED, but also specified a match string.');
      return undefined;
    default:
      return reject(`Unknown match type ${matchType}`);
  }
}

function filterOf({ components }: DescribeClientQuotasRequest): Filter {
  const filter = new Map<string, string | null | undefined>();
  for (const component of components) {
    const type = component.entityType;
    if (type === '') reject('Invalid empty entity type.');
    if (filter.has(type)) reject(`Entity type ${type} cannot appear more than once in the filter.`);
    if (!TYPES.includes(type)) reject(`Unsupported entity type ${type}`, ErrorCode.UNSUPPORTED_VERSION);
    filter.set(type, wantedName(component));
  }
  if (filter.has('ip') && filter.size > 1) {
    reject(
      'Invalid entity filter component combination. IP filter component should not be used with user or clientId filter component.',
    );
  }
  return filter;
}

function matches(entity: readonly QuotaEntityPart[], filter: Filter, strict: boolean): boolean {
  if (strict && entity.length !== filter.size) return false;
  return [...filter].every(([type, wanted]) =>
    entity.some(({ entityType, entityName }) => entityType === type && (wanted === undefined || entityName === wanted)),
  );
}

function describedEntry({ entity, values }: EntityQuotas) {
  return { entity, values: [...values].map(([key, value]) => ({ key, value })) };
}

function* describeQuotas(
  quotas: VerbatimRecords,
  request: DescribeClientQuotasRequest,
): PureSteps<Encodable<typeof describeClientQuotasResponse>> {
  const filter = filterOf(request);
  const found = yield* clientQuotasByEntity(quotas, (entity) => matches(entity, filter, request.strict));
  const entries = yield* mapInSteps(found, describedEntry);
  return { throttleTimeMs: 0, errorCode: ErrorCode.NONE, errorMessage: '', entries };
}

export function describeClientQuotasRow(services: Pick<BrokerServices, 'authorization' | 'image'>): ApiRow {
  return apiRow({
    request: describeClientQuotasRequest,
    response: describeClientQuotasResponse,
    handle: (request, context) => {
      services.authorization.authorizeCluster(context, Operation.DESCRIBE_CONFIGS);
      return new SlicedResponse(() => describeQuotas(services.image().clientQuotas, request));
    },
    errorResponse: (_request, errorCode, errorMessage) => ({
      throttleTimeMs: 0,
      errorCode,
      errorMessage,
      entries: null,
    }),
  });
}

export function clientQuotaRows(services: BrokerServices): ApiRow[] {
  return [describeClientQuotasRow(services), forwardedRow(services, ALTER_CLIENT_QUOTAS)];
}
