/** Judges the findings of a chaos run, and writes its report. */
import { counted } from '../../base/plural.ts';
import { printable } from '../../base/printable.ts';
import type { ChaosEvent, ChaosFinding, ChaosOptions, ChaosReport } from '../api/chaos-types.ts';
import type { Findings } from './ledger.ts';

const SHOWN_EXAMPLES = 3;
const KINDS = ['lost', 'unprocessed', 'duplicated', 'reordered', 'aborted'] as const;

export const seconds = (ms: number): string => `${(ms / 1000).toFixed(1)} s`;

export function eventText({ atMs, fault, isApplied, text }: ChaosEvent): string {
  return `${seconds(atMs).padStart(8)}  ${isApplied || fault === null ? '' : `skipped ${fault}: `}${printable(text)}`;
}

/** The output then says nothing about which records were processed. */
const hasNoIds = ({ received, unrecognized }: Findings): boolean => received > 0 && received === unrecognized;

function problemsOf(options: ChaosOptions, findings: Findings, timeline: readonly ChaosEvent[]): string[] {
  const { lost, unprocessed, duplicated, reordered, aborted } = findings;
  const records = ({ count }: ChaosFinding) => `${counted(count, 'record')} ${count === 1 ? 'was' : 'were'}`;
  if (hasNoIds(findings)) {
    return [`no record in '${options.output}' contains the id of its input; make the application copy the id`];
  }
  const checks: readonly [boolean, string][] = [
    [lost.count > 0, `${records(lost)} lost`],
    [
      unprocessed.count > 0,
      `${records(unprocessed)} neither written nor committed when the application stopped making progress`,
    ],
    [duplicated.count > 0 && options.guarantee === 'exactly-once', `${records(duplicated)} duplicated`],
    [reordered.count > 0 && !options.unordered, `${records(reordered)} reordered`],
    [aborted.count > 0, `${records(aborted)} read from aborted transactions`],
    [
      !timeline.some(({ fault, isApplied }) => fault !== null && isApplied),
      'no fault could be applied, so nothing was tested',
    ],
  ];
  return checks.flatMap(([isFailed, text]) => (isFailed ? [text] : []));
}

function findingLines(options: ChaosOptions, findings: Findings): string[] {
  const notes: Partial<Record<(typeof KINDS)[number], string>> = {
    ...(options.guarantee !== 'exactly-once' && { duplicated: 'allowed by at-least-once' }),
    ...(options.unordered && { reordered: 'allowed' }),
  };
  return KINDS.filter((kind) => kind !== 'aborted' || options.aborted).flatMap((kind) => {
    const { count, examples } = findings[kind];
    const note = count > 0 && notes[kind] !== undefined ? ` (${notes[kind]})` : '';
    const shown = examples.slice(0, SHOWN_EXAMPLES).map(({ id, key, partition, offset, sentAtMs }) => {
      return `    ${id} with ${key}, offset ${offset} of ${options.input}-${partition}, sent at ${seconds(sentAtMs)}`;
    });
    return [`  ${`${kind}:`.padEnd(13)}${count.toLocaleString('en-US')}${note}`, ...shown];
  });
}

export function buildReport(
  options: ChaosOptions,
  seed: number,
  findings: Findings,
  events: readonly ChaosEvent[],
  stall: string | null,
): ChaosReport {
  const timeline = events.toSorted((a, b) => a.atMs - b.atMs);
  const problems = [...(stall === null ? [] : [stall]), ...problemsOf(options, findings, timeline)];
  const { sent, received, unrecognized } = findings;
  const unknown = unrecognized === 0 ? '' : `, ${unrecognized} of them without an id`;
  const text = [
    'Timeline:',
    ...timeline.map(eventText),
    '',
    `Sent ${counted(sent, 'record')} to ${options.input}, and read ${received.toLocaleString('en-US')} from ${options.output}${unknown}.`,
    ...(hasNoIds(findings) ? [] : findingLines(options, findings)),
    '',
    problems.length === 0 ? 'Passed.' : `Failed: ${problems.join('; ')}.`,
    `Seed ${seed} repeats the schedule of faults, but not the application's timing.`,
  ].join('\n');
  return { version: 1, passed: problems.length === 0, problems, seed, ...findings, timeline, text };
}
