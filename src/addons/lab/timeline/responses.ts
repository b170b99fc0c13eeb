/** Explains the outcomes of requests that leave no trace in a node's state: acknowledgements, duplicates and errors. */
import { partitionText } from '../../../admin/topics/partition-list.ts';
import { errorName } from '../../../protocol/error-codes.ts';
import type { PartitionFields } from '../../testing/requests/exchanges.ts';
import type { Sentence } from './event-types.ts';
import { type Finding, nameText, offsetsText } from './finding.ts';
import { fieldsFor, type SeenRequest } from './seen-request.ts';

/** The errors of other requests are routine steps, for example of a rebalance. */
const REPORTED_APIS = new Set(['OffsetCommit', 'TxnOffsetCommit', 'EndTxn']);

/** Must be called before the request is handled. The returned function explains its outcome. */
export function watchResponse(request: SeenRequest): () => Iterable<Finding> {
  const { api, node, from, body, partitions } = request;
  const produced = api === 'Produce' ? partitions : [];
  const ends = produced.map(
    ({ topic, partition }) => node.broker.services.replicas.hosted(topic, partition)?.log.logEndOffset ?? 0,
  );
  const common = { subject: `to ${from}`, isCause: (other: SeenRequest) => other === request };
  return function* () {
    const [error] = request.errors;
    if (error !== undefined && REPORTED_APIS.has(api))
      yield { kind: 'rejected', ...common, ...errorText(request, api, error) };
    if (api !== 'Produce' || body['acks'] === 0) return;
    if (request.response !== null) {
      for (const [index, part] of produced.entries())
        yield { ...common, ...produceOutcome(request, part, ends[index] ?? 0) };
      return;
    }
    yield {
      kind: 'rejected',
      ...common,
      en: `The connection closed without a response from broker ${node.id}, so ${from} cannot know whether its records were appended.`,
      zh: `Broker ${node.id} 尚未响应，连接就已断开，${from} 无法知道消息是否已写入。`,
    };
  };
}

function errorText({ node, from }: SeenRequest, what: string, error: string): Sentence {
  return {
    en: `Broker ${node.id} responded to ${what} from ${from} with ${error}.`,
    zh: `Broker ${node.id} 对 ${from} 的 ${what} 请求返回了 ${error}。`,
  };
}

function produceOutcome(request: SeenRequest, part: PartitionFields, endBefore: number): Finding {
  const { node, from, body, results } = request;
  const name = nameText(partitionText(part));
  const { errorCode = -1, baseOffset = -1 } = (fieldsFor(results, part) ?? {}) as Record<string, number>;
  if (errorCode !== 0) return { kind: 'rejected', ...errorText(request, `Produce (${name})`, errorName(errorCode)) };
  const batches = (part.fields['records'] ?? []) as { recordCount?: number }[];
  const offsets = offsetsText(
    baseOffset,
    batches.reduce((end, { recordCount = 1 }) => end + recordCount, baseOffset),
  );
  if (baseOffset < endBefore) {
    return {
      kind: 'duplicate',
      en: `Broker ${node.id} recognized a retry from ${from} by its sequence number, and acknowledged ${offsets.en} of ${name} without appending again.`,
      zh: `Broker ${node.id} 根据序列号识别出 ${from} 的重试，直接确认了 ${name} 的${offsets.zh}，没有再次追加。`,
    };
  }
  const acks = `acks=${body['acks'] === -1 ? 'all' : body['acks']}`;
  return {
    kind: 'append',
    en: `Broker ${node.id} acknowledged ${offsets.en} of ${name} to ${from} (${acks}).`,
    zh: `Broker ${node.id} 向 ${from} 确认了 ${name} 的${offsets.zh}（${acks}）。`,
  };
}
