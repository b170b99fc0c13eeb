/** Reports the open transactions that hold back a group, or that have been open for the grace period. */
import { numberOf } from '../../../admin/completeness/gap.ts';
import { partitionText } from '../../../admin/topics/partition-list.ts';
import type { ProducerState } from '../../../client/admin/transactions.ts';
import { placeKey, type RecordPlace } from '../../../client/record-times.ts';
import { type Examination, heldBack } from '../examination.ts';
import type { Action } from '../finding.ts';
import { MAX_GROUP_SUSPECTS } from './lookups.ts';
import type { Stall } from './stalls.ts';

/** The offset is the start of the transaction. */
export interface Hold extends RecordPlace {
  readonly producerId: number;
  readonly stall?: Stall;
}

/** Consumers without a group, such as Flink's, wait for these too. The producer that has been silent longest comes first. */
async function oldTransactions(exam: Examination): Promise<Hold[]> {
  const { baseline } = exam.trends;
  if (baseline === undefined) return [];
  // All viewers share the lookup, so it covers the whole cluster.
  const available = [...(exam.trends.latest?.topics.values() ?? [])].flatMap(({ name: topic, partitions }) =>
    partitions.flatMap(({ partition, highWatermark }) => (numberOf(highWatermark) ? [{ topic, partition }] : [])),
  );
  const [stable] = (await exam.lookUp('stableOffsets', 'transactions', [available], () => 'all')).values();
  const places: RecordPlace[] = [];
  for (const { name: topic, id, partitions } of baseline.topics.values()) {
    if (exam.snapshot.topics.get(topic)?.id !== id) continue;
    for (const { partition, highWatermark } of partitions) {
      const offset = numberOf(stable?.get(partitionText({ topic, partition })));
      if (offset !== undefined && offset < (numberOf(highWatermark) ?? 0)) places.push({ topic, partition, offset });
    }
  }
  // Long transactions in very many partitions are ordinary, so they do not make the diagnosis incomplete.
  if (places.length > MAX_GROUP_SUSPECTS.producers) exam.skip('transactions', 'not-covered');
  const producers = await exam.lookUp(
    'producers',
    'transactions',
    places.slice(0, MAX_GROUP_SUSPECTS.producers),
    partitionText,
  );
  const holds = places.flatMap((place) => {
    const isHolder = ({ transactionStartOffset: start }: ProducerState) => start >= 0 && start <= place.offset;
    const holder = producers.get(partitionText(place))?.find(isHolder);
    return holder === undefined
      ? []
      : [
          {
            ...place,
            offset: holder.transactionStartOffset,
            producerId: holder.producerId,
            atMs: holder.lastTimestamp,
          },
        ];
  });
  return holds.sort((a, b) => a.atMs - b.atMs);
}

export async function checkTransactions(exam: Examination, holds: readonly Hold[]): Promise<void> {
  const waitedFor = new Set(holds.map(({ producerId }) => producerId));
  // One partition stands for each transaction that no group waits for.
  const others = new Map(
    (await oldTransactions(exam))
      .filter(({ producerId }) => !waitedFor.has(producerId))
      .map((hold) => [hold.producerId, hold]),
  );
  const owners = await Promise.all([
    exam.lookUp('transactionOwner', 'transactions', holds, placeKey),
    exam.lookUp('transactionOwner', null, others.values(), placeKey),
  ]);
  for (const [subject, list] of Map.groupBy([...holds, ...others.values()], placeKey)) {
    const { topic, partition, offset, producerId } = list[0] as Hold;
    const stalls = list.flatMap(({ stall }) => stall ?? []);
    const {
      isHanging = false,
      transactionalId: id = null,
      startedAtMs,
    } = owners[0].get(subject) ?? owners[1].get(subject) ?? {};
    // A transactional ID belongs to no topic, so only a viewer of the whole cluster may see it.
    const transactionalId = exam.viewer.isRestricted ? null : id;
    // If aborted records come first, the transaction may have begun after the stall.
    const openForMs = Math.max(
      exam.graceMs,
      exam.snapshot.atMs - (startedAtMs ?? Infinity),
      ...stalls.map((stall) => (offset <= stall.offset + 1 ? stall.trend.stalledMs : 0)),
    );
    const actions: Action[] = [
      isHanging
        ? { action: 'abort-transaction', topic, partition, startOffset: offset }
        : { action: 'check-producer', producerId, ...(transactionalId !== null && { transactionalId }) },
    ];
    const mayTerminate = !isHanging && transactionalId !== null && stalls.length > 0;
    const [ifHanging, ifOpen] =
      stalls.length > 0 ? (['critical', 'warning'] as const) : (['warning', 'notice'] as const);
    exam.report(
      {
        cause: 'open-transaction',
        topic,
        partition,
        offset,
        producerId,
        transactionalId,
        openForMs,
        isHanging,
        ...(startedAtMs !== undefined && { startedAtMs }),
      },
      {
        subject,
        severity: isHanging ? ifHanging : ifOpen,
        link: { to: 'transaction', topic, partition, transactionalId },
        possibleCauses: isHanging ? [] : ['long-transaction', 'dead-producer'],
        actions: mayTerminate
          ? [...actions, { action: 'terminate-transaction', transactionalId, onlyIf: 'dead-producer' }]
          : actions,
        symptoms: heldBack(stalls.map(({ group }) => group)),
      },
    );
  }
}
