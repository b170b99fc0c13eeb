/** Matches requests against the selectors of faults and of the request log. */
import type { LoggedRequest, RequestSelector } from '../api/request-types.ts';

type Part = LoggedRequest['partitions'][number];

/** A part without a partition stands for its whole topic. */
export function matchesPart({ topic, partition }: RequestSelector, part: Part): boolean {
  const isPartition = partition === undefined || part.partition === null || part.partition === partition;
  return (topic ?? part.topic) === part.topic && isPartition;
}

export function selectsParts({ topic, partition }: RequestSelector): boolean {
  return topic !== undefined || partition !== undefined;
}

export function apisOf({ api = [] }: RequestSelector): readonly string[] {
  return typeof api === 'string' ? [api] : api;
}

export function matches(selector: RequestSelector, request: LoggedRequest): boolean {
  const { api, group, transactionalId, clientId, broker } = selector;
  return (
    (api === undefined || apisOf(selector).includes(request.api)) &&
    (broker ?? request.broker) === request.broker &&
    (clientId ?? request.clientId) === request.clientId &&
    (group === undefined || request.groups.includes(group)) &&
    (transactionalId === undefined || request.transactionalIds.includes(transactionalId)) &&
    (!selectsParts(selector) || request.partitions.some((part) => matchesPart(selector, part)))
  );
}
