/** The copy of a request and its response that the timeline keeps. It holds no records and no view into a frame. */
import type { HandlerResult } from '../../../network/server/handler.ts';
import { fieldsText } from '../../testing/inspection/fields-text.ts';
import type { PartitionName } from '../../testing/inspection/view-types.ts';
import type { TestNode } from '../../testing/nodes/test-node.ts';
import { type Exchange, type PartitionFields, partitionsIn } from '../../testing/requests/exchanges.ts';
import { errorsOf, type Struct, summaryOf } from '../../testing/requests/request-facts.ts';
import type { EventRequest } from './event-types.ts';
import { nameText } from './finding.ts';

const MAX_JSON_LENGTH = 800;
const PARTITION_APIS = new Set(['Produce', 'Fetch', 'OffsetForLeaderEpoch', 'AlterPartition', 'DeleteRecords', 'Vote']);

export function fieldsFor(parts: readonly PartitionFields[], { topic, partition }: PartitionName): Struct | undefined {
  return parts.find((part) => part.partition === partition && part.topic === topic)?.fields;
}

export class SeenRequest {
  readonly api: string;
  readonly version: number;
  readonly from: string;
  readonly node: TestNode;
  readonly body: Struct;
  readonly partitions: readonly PartitionFields[];
  response: Struct | null = null;
  results: readonly PartitionFields[] = [];
  errors: readonly string[] = [];
  /** Set once the effects of the response have been checked. */
  hasEnded = false;
  #shown: EventRequest | undefined;

  constructor({ api, node, row, body, context }: Exchange) {
    this.api = api;
    this.version = context.apiVersion;
    this.from = nameText(context.clientId);
    this.node = node;
    this.body = summaryOf(row.request, this.version, body);
    this.partitions = PARTITION_APIS.has(api) ? partitionsIn(node, this.body) : [];
  }

  /** The follower that sent the request, or a negative number. */
  get replicaId(): number {
    return (((this.body['replicaState'] as Struct | undefined) ?? this.body)['replicaId'] as number | undefined) ?? -1;
  }

  /** The form for the page, which gets its response when the request ends. */
  get shown(): EventRequest {
    const { api, version, from, node, body } = this;
    this.#shown ??= { api, version, from, to: node.id, request: fieldsText(body, MAX_JSON_LENGTH), ...this.#outcome() };
    return this.#shown;
  }

  end({ row }: Exchange, result: HandlerResult<Struct>): void {
    if (typeof result === 'symbol') return;
    this.response = summaryOf(row.response, this.version, result);
    this.errors = [...errorsOf(row.response, this.version, result)];
    if (PARTITION_APIS.has(this.api)) this.results = partitionsIn(this.node, this.response);
    if (this.#shown !== undefined) Object.assign(this.#shown, this.#outcome());
  }

  #outcome(): Pick<EventRequest, 'response' | 'errors'> {
    return { response: this.response && fieldsText(this.response, MAX_JSON_LENGTH), errors: this.errors };
  }
}
