/** Rejects a selector that no request could match, so that the mistake shows where it was made. */
import { nearestWord } from '../../../base/nearest.ts';
import { apiVersionsRequest } from '../../../protocol/messages/api-versions.ts';
import type { RequestSelector } from '../api/request-types.ts';
import { invalidError } from '../errors.ts';
import type { TestNodes } from '../nodes/test-nodes.ts';
import { canName } from './request-facts.ts';
import { apisOf } from './selector.ts';

const ENTITIES = {
  topic: 'topicName',
  partition: 'topicName',
  group: 'groupId',
  transactionalId: 'transactionalId',
} as const;

export function checkSelector(nodes: TestNodes, selector: RequestSelector): void {
  const { brokerTable } = nodes.broker(selector.broker ?? nodes.brokers[0]?.id ?? 1).parts.listeners;
  const schemas = new Map(Array.from(brokerTable.values(), ({ name, request }) => [name, request]));
  schemas.set('ApiVersions', apiVersionsRequest);
  for (const api of apisOf(selector)) {
    if (api.startsWith('Sasl'))
      throw invalidError(`${api} is part of the authentication, which has no faults and is not logged`);
    const schema = schemas.get(api);
    if (schema === undefined) {
      const plain = api.replace(/_|Request$/g, '').toLowerCase();
      const near = [...schemas.keys()].find((name) => name.toLowerCase() === plain) ?? nearestWord(api, schemas.keys());
      throw invalidError(
        `brokers serve no API '${api}'; ${near ? `did you mean ${near}?` : 'use a name such as Produce or OffsetCommit'}`,
      );
    }
    for (const [field, entityType] of Object.entries(ENTITIES)) {
      if (selector[field as keyof typeof ENTITIES] === undefined || canName(schema, entityType)) continue;
      throw invalidError(`a ${api} request names no ${field}; select it by another field, such as clientId`);
    }
  }
}
