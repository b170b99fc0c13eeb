/** Produce. Checks what concerns the whole request, and leaves the appends to a `ProduceOperation`. */
import {
  type ApiRow,
  apiRow,
  awaitable,
  type DeferredResponse,
  type HandlerResult,
  type RequestContext,
} from '../../network/server/handler.ts';
import { ErrorCode } from '../../protocol/error-codes.ts';
import { type ProduceRequest, produceRequest, produceResponse } from '../../protocol/messages/produce.ts';
import { Operation, ResourceType } from '../../security/authorizer/acl.ts';
import type { AuthorizedNames } from '../../security/authorizer/authorization.ts';
import { PRODUCE_BATCHES_SINCE, whenConversionLoaded } from '../message-sets/load-conversion.ts';
import { ProduceOperation } from '../produce/produce-operation.ts';
import { type Response, rejectAll, topicName } from '../produce/produce-response.ts';
import { admitProducers, surveyRequest } from '../produce/request-survey.ts';
import type { BrokerServices } from '../services.ts';

export function produceRow(services: BrokerServices): ApiRow {
  return apiRow({
    request: produceRequest,
    response: produceResponse,
    handle: (request, context) => {
      // While the code loads, requests of every version wait, so that none overtakes an earlier one.
      const loading = whenConversionLoaded(context.apiVersion < PRODUCE_BATCHES_SINCE);
      if (loading === null) return handleProduce(services, request, context);
      return loading.then(() => awaitable(handleProduce(services, request, context)));
    },
    errorResponse: rejectAll,
  });
}

function handleProduce(
  services: BrokerServices,
  request: ProduceRequest,
  context: RequestContext,
): HandlerResult<Response> | DeferredResponse<Response> | Promise<never> {
  const { acks } = request;
  if (acks < -1 || acks > 1) return rejectAll(request, ErrorCode.INVALID_REQUIRED_ACKS, null);
  const { authorization } = services;
  const { hasTransactionalRecords, newProducerEntries } = surveyRequest(services, request, context.apiVersion);
  // As in Kafka, one transactional batch requires the permission for the whole request.
  if (hasTransactionalRecords) {
    const { transactionalId: id } = request;
    if (id === null || !authorization.authorize(context, Operation.WRITE, ResourceType.TRANSACTIONAL_ID, id)) {
      return rejectAll(request, ErrorCode.TRANSACTIONAL_ID_AUTHORIZATION_FAILED, null);
    }
  }
  const writable = authorization.isEnforced ? writableTopics(services, request, context) : null;
  const rejection = newProducerEntries === 0 ? null : admitProducers(services, request, context, newProducerEntries);
  return rejection ?? new ProduceOperation(services, request, context, writable).start();
}

function writableTopics(services: BrokerServices, request: ProduceRequest, context: RequestContext): AuthorizedNames {
  const nameOf = (topic: ProduceRequest['topicData'][number]) => topicName(services, topic, context.apiVersion);
  const { authorization } = services;
  return authorization.filterByAuthorized(context, Operation.WRITE, ResourceType.TOPIC, request.topicData, nameOf);
}
