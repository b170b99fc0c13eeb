/**
 * The hook in a test broker's dispatcher. It logs the requests of the user's clients and applies the fault rules to them.
 * The requests of other nodes and of the test kit go straight to their handlers.
 */
import {
  type ApiRow,
  awaitable,
  CLOSE_CONNECTION,
  type HandlerResult,
  type Interceptor,
  NO_RESPONSE,
  type RequestContext,
} from '../../../network/server/handler.ts';
import { ApiKey } from '../../../protocol/apis.ts';
import { ErrorCode, errorName } from '../../../protocol/error-codes.ts';
import { KafkaError } from '../../../protocol/kafka-error.ts';
import { inVersions } from '../../../protocol/schema.ts';
import { principalText } from '../../../security/principal.ts';
import type { TestNode } from '../nodes/test-node.ts';
import { errorResponse } from './error-responses.ts';
import type { ActiveFault, FaultRules } from './fault-rules.ts';
import type { LiveIds } from './live-ids.ts';
import { errorsOf, factsOf, type Struct, summaryOf } from './request-facts.ts';
import type { LogEntry, RequestLog } from './request-log.ts';

type Result = HandlerResult<Struct>;

interface Intercepted {
  readonly node: TestNode;
  readonly row: ApiRow;
  readonly body: Struct;
  readonly context: RequestContext;
  readonly entry: LogEntry;
  readonly faults: FaultRules;
}

export interface InterceptorOptions {
  readonly log: RequestLog;
  readonly faults: FaultRules;
  readonly liveIds: LiveIds;
  readonly isFromUser: (context: RequestContext) => boolean;
}

export function interceptorOf(node: TestNode, { log, faults, liveIds, isFromUser }: InterceptorOptions): Interceptor {
  const intercept = (row: ApiRow, body: unknown, context: RequestContext): Promise<Result> => {
    const entry = entryOf(node, row, body as Struct, context);
    const request = { node, row, body: body as Struct, context, entry, faults };
    log.add(entry);
    liveIds.add(request.body, context, (release) => node.own(release));
    const stopWatching = context.onConnectionClosed(() => {
      entry.outcome = 'disconnected';
    });
    const fault = faults.take(entry);
    const apply = (part: Struct) => handle(request, part);
    const result = fault === null ? handleWithoutFault(request) : applyFault(request, fault, apply);
    return result
      .then(
        (response) => recordOutcome(request, response),
        (error: unknown) => {
          const code = error instanceof KafkaError ? error.code : ErrorCode.UNKNOWN_SERVER_ERROR;
          Object.assign(entry, { outcome: 'responded', errors: [errorName(code)] });
          throw error;
        },
      )
      .finally(stopWatching);
  };
  return (row, body, context) => {
    if (!isFromUser(context)) return row.handle(body, context);
    return node.starting?.then(() => intercept(row, body, context)) ?? intercept(row, body, context);
  };
}

function entryOf(node: TestNode, row: ApiRow, body: Struct, context: RequestContext): LogEntry {
  const { apiVersion: version, clientId } = context;
  const { services } = node.broker;
  return {
    timestamp: services.runtime.clock.nowMs(),
    broker: node.id,
    api: row.name,
    version,
    clientId,
    principal: principalText(context.principal),
    ...factsOf(row.request, version, body, services),
    body: summaryOf(row.request, version, body),
    outcome: 'pending',
    errors: [],
    fault: null,
  };
}

function recordOutcome({ row, context, entry }: Intercepted, result: Result): Result {
  if (entry.outcome !== 'pending') return result;
  if (typeof result === 'symbol') entry.outcome = result === NO_RESPONSE ? 'no-response' : 'disconnected';
  else Object.assign(entry, { outcome: 'responded', errors: [...errorsOf(row.response, context.apiVersion, result)] });
  return result;
}

/** Calls the handler before it returns, so that pipelined requests are applied in order. */
async function handle({ row, context }: Intercepted, body: Struct): Promise<Result> {
  return awaitable(row.handle(body, context)) as Result | Promise<Result>;
}

/** A rule also applies to a fetch that was already waiting, or a consumer could get the next records unaffected. */
async function handleWithoutFault(request: Intercepted): Promise<Result> {
  const { faults } = request;
  if (request.row.apiKey !== ApiKey.Fetch) return handle(request, request.body);
  const earlier = faults.snapshot();
  const result = await handle(request, request.body);
  const fault = faults.take(request.entry, earlier);
  return fault === null ? result : applyFault(request, fault, async () => result);
}

async function applyFault(
  request: Intercepted,
  fault: ActiveFault,
  apply: (body: Struct) => Promise<Result>,
): Promise<Result> {
  const { body, context, entry } = request;
  const { error, delayMs, throttleMs, disconnect, loseResponse, afterApplying = false } = fault.rule;
  entry.fault = fault.id;
  const act = async (): Promise<Result> => {
    if (disconnect) {
      // Later pipelined requests must not be applied either.
      context.pauseConnection?.();
      return CLOSE_CONNECTION;
    }
    if (error !== undefined) return injectError(request, fault, error, apply);
    const result = await apply(body);
    if (loseResponse) return CLOSE_CONNECTION;
    return throttleMs === undefined ? result : throttled(request, result, fault, throttleMs);
  };
  if (delayMs === undefined) return act();
  if (afterApplying) {
    const result = await act();
    await delay(request, fault, delayMs);
    return fault.isDiscarded ? CLOSE_CONNECTION : result;
  }
  const resume = context.pauseConnection?.();
  await delay(request, fault, delayMs);
  if (fault.isDiscarded) return CLOSE_CONNECTION;
  const result = act();
  resume?.();
  return result;
}

/** A rule does not count as matched if the response has no place for its error, such as a partition that does not exist. */
async function injectError(
  { node, row, body, context, entry, faults }: Intercepted,
  fault: ActiveFault,
  error: string | number,
  apply: (body: Struct) => Promise<Result>,
): Promise<Result> {
  const code = typeof error === 'number' ? error : ErrorCode[error as keyof typeof ErrorCode];
  const { rule: selector } = fault;
  const { services } = node.broker;
  const isAfterApplying = selector.afterApplying === true;
  const result = await errorResponse({
    row,
    body,
    context,
    request: entry,
    services,
    selector,
    code,
    isAfterApplying,
    apply,
  });
  const hasError =
    typeof result === 'symbol' || errorsOf(row.response, context.apiVersion, result).has(errorName(code));
  if (!hasError && selector.delayMs === undefined) {
    faults.giveBack(fault);
    entry.fault = null;
  }
  return result;
}

/** Ends early if the rule is removed. */
function delay({ node }: Intercepted, { delays }: ActiveFault, delayMs: number): Promise<void> {
  const { timers } = node.parts.runtime;
  return new Promise((resolve) => {
    const end = (): void => {
      timer.cancel();
      delays.delete(end);
      timers.soon(resolve);
    };
    const timer = timers.after(delayMs, end, { unref: true });
    delays.add(end);
  });
}

/** As with a quota, the response is sent at once, and the connection is muted whether or not the client waits. */
function throttled(request: Intercepted, result: Result, fault: ActiveFault, throttleMs: number): Result {
  const { row, context } = request;
  const resume = context.pauseConnection?.();
  void delay(request, fault, throttleMs).then(() => fault.isDiscarded || resume?.());
  const versions = row.response.fields['throttleTimeMs']?.spec.versions ?? 'none';
  const hasField = typeof result !== 'symbol' && inVersions(versions, context.apiVersion);
  return hasField ? { ...result, throttleTimeMs: throttleMs } : result;
}
