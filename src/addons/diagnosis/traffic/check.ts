/** Runs the checks of what clients write, create and connect. They come last, because other findings may say the same. */

import { numberOf } from '../../../admin/completeness/gap.ts';
import { SCHEMAS_TOPIC } from '../../../admin/topics/internal-topic.ts';
import { type Examination, mayReadRecords } from '../examination.ts';
import type { Finding } from '../finding.ts';
import type { Flow, SampledFlows } from '../flows/flow.ts';
import { stateOwnerOf } from '../logs/state-topics.ts';
import type { Traffic } from './judge.ts';
import { checkLeaks } from './leak-checks.ts';
import { aboutTopic, checkTopics, type Samples } from './topic-checks.ts';

/** The finding that already explains a pattern in the same topic. */
const EXPLAINED_BY: Partial<Record<Finding['cause'], Finding['cause']>> = {
  'records-repeated': 'records-looping',
  'records-unordered': 'records-looping',
  'keys-unsuitable': 'hot-partition',
};

/** Dead letters are odd by nature, and frameworks have their own formats in their own topics. */
function isOrdinary({ topic, mayHoldDeadLetters }: Flow): boolean {
  return (
    !mayHoldDeadLetters && stateOwnerOf(topic) === undefined && !/^_|-changelog$|\.internal$|heartbeats$/.test(topic)
  );
}

/** These findings describe values, so any mask rules them out. */
function usableSamples(exam: Examination, { samples }: SampledFlows): Samples {
  const usable = new Map<Flow, Traffic>();
  for (const [flow, { failedIn, traffic }] of samples) {
    if (!isOrdinary(flow)) continue;
    if ([flow.topic, ...failedIn].every((topic) => mayReadRecords(exam, topic))) usable.set(flow, traffic);
    else exam.skip('record-samples', 'denied');
  }
  return usable;
}

function reportMatches(exam: Examination, samples: Samples): void {
  const known = new Set(
    exam.findings.flatMap((finding) => ('topic' in finding ? `${finding.cause} ${finding.topic}` : [])),
  );
  const matches = [...samples.values()].flatMap((sample) => sample.matches);
  for (const { cause, isFault, advice, possibleCauses = [] } of matches.sort(
    (a, b) => Number(b.isFault) - Number(a.isFault),
  )) {
    const { topic, partition, offset } = cause;
    if ([cause.cause, EXPLAINED_BY[cause.cause]].some((name) => known.has(`${name} ${topic}`))) continue;
    known.add(`${cause.cause} ${topic}`);
    const hasRecord = cause.cause !== 'transactions-aborting' && cause.cause !== 'ids-churning';
    exam.report(cause, {
      ...aboutTopic(topic, advice, isFault),
      ...(hasRecord && { link: { to: 'record', topic, partition, offset } }),
      possibleCauses,
    });
  }
}

async function checkSchemas(exam: Examination, samples: Samples): Promise<void> {
  const framed = [...samples].filter(([, { schemaIds }]) => schemaIds.length > 0);
  if (framed.length === 0) return;
  const log = exam.snapshot.topics.get(SCHEMAS_TOPIC)?.partitions[0];
  const offset = numberOf(log?.startOffset);
  const end = numberOf(log?.highWatermark);
  const ranges =
    offset !== undefined && end !== undefined && mayReadRecords(exam, SCHEMAS_TOPIC)
      ? [{ topic: SCHEMAS_TOPIC, partition: 0, offset, end }]
      : [];
  const [registered] = (await exam.lookUp('registered', null, ranges, (range) => range.end)).values();
  if (!registered) return exam.skip('schema-ids', 'not-covered');
  exam.ran('schema-ids');
  for (const [{ topic, added }, { schemaIds }] of framed) {
    const schemaId = schemaIds.find((id) => !registered.ids.has(id));
    // A topic without a subject may use another registry.
    const isFault = added > 0 && registered.subjects.has(`${topic}-value`);
    if (schemaId !== undefined)
      exam.report({ cause: 'schema-unknown', topic, schemaId }, aboutTopic(topic, 'match-registry', isFault));
  }
}

export async function checkTraffic(
  exam: Examination,
  sampling: Promise<SampledFlows | undefined>,
  others: Promise<unknown>,
): Promise<void> {
  const sampled = await sampling;
  if (sampled === undefined) return;
  const samples = usableSamples(exam, sampled);
  await Promise.all([checkSchemas(exam, samples), others]);
  reportMatches(exam, samples);
  checkLeaks(exam);
  await checkTopics(exam, sampled.flows, samples);
}
