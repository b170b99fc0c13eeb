/** Writes the report of a chaos run. */
import { counted, countText } from '../../../base/plural.ts';
import { printable } from '../../../base/printable.ts';
import type { ChaosEvent, ChaosFinding, ChaosProperty, ChaosRecord, ChaosReport } from '../api/chaos-types.ts';
import { listText } from '../errors.ts';
import type { Entry } from './ledger.ts';
import type { Exit } from './stage.ts';
import { type Evidence, type Failure, failuresOf, findingsOf, type Kind, propertiesOf } from './verdict.ts';

const MAX_EXAMPLES = 10;
const SHOWN_EXAMPLES = 3;
const STORY_EVENTS = 5;
const ALWAYS_SHOWN: readonly Kind[] = ['lost', 'unprocessed', 'duplicated', 'reordered'];

export const seconds = (ms: number): string => `${(ms / 1000).toFixed(1)} s`;

export function eventText({ atMs, fault, isApplied, text }: ChaosEvent): string {
  return `${seconds(atMs).padStart(8)}  ${isApplied || fault === null ? '' : `skipped ${fault}: `}${printable(text)}`;
}

function toRecord({ id, key, sentAtMs, position }: Entry): ChaosRecord {
  return { id, key, sentAtMs, partition: position?.partition ?? -1, offset: position?.offset ?? -1 };
}

function findingLines({ options, ledger }: Evidence, kind: Kind, { count, examples }: ChaosFinding): string[] {
  if (ledger.hasNoIds || (count === 0 && !ALWAYS_SHOWN.includes(kind) && !(kind === 'aborted' && options.aborted)))
    return [];
  const elsewhere = `not lost; see ${listText([...ledger.copied.keys()])}`;
  const notes: Partial<Record<Kind, string>> = {
    ...(options.guarantee !== 'exactly-once' && { duplicated: 'allowed by at-least-once' }),
    ...(options.unordered && { reordered: 'allowed', scattered: 'allowed' }),
    retrying: elsewhere,
    deadLettered: elsewhere,
  };
  const note = count > 0 && notes[kind] !== undefined ? ` (${notes[kind]})` : '';
  const shown = examples.slice(0, note === '' ? SHOWN_EXAMPLES : 0).map(({ id, key, partition, offset, sentAtMs }) => {
    return `    ${id} with ${key}, offset ${offset} of ${options.input}-${partition}, sent at ${seconds(sentAtMs)}`;
  });
  return [`  ${`${kind === 'deadLettered' ? 'dead letters' : kind}: `.padEnd(13)}${countText(count)}${note}`, ...shown];
}

/** The events around the record that shows a failure, from the last fault before it was sent. */
function storyLines({ ledger, options }: Evidence, timeline: readonly ChaosEvent[], { entry }: Failure): string[] {
  if (entry?.position === undefined) return [];
  const { id, key, sentAtMs, lastOutputAtMs, outputs, position } = entry;
  const events = timeline.filter(({ fault, isApplied }) => isApplied || fault === null);
  const from = Math.max(
    0,
    events.findLastIndex(({ atMs, isApplied }) => isApplied && atMs <= sentAtMs),
  );
  const event = (atMs: number, text: string): ChaosEvent => ({ atMs, text, fault: null, isApplied: false });
  const story = [
    ...events.slice(from, from + STORY_EVENTS),
    event(
      sentAtMs,
      `the record was sent with ${key} to offset ${position.offset} of ${position.topic}-${position.partition}${entry.isAborted ? ', in a transaction that was aborted' : ''}`,
    ),
    ...(lastOutputAtMs === undefined
      ? []
      : [event(lastOutputAtMs, `the record appeared in ${options.output}${outputs.length > 1 ? ' again' : ''}`)]),
  ];
  const offset = ledger.commits.offsetOf(position);
  const end = `the record has ${counted(outputs.length, 'output')}, and ${offset === undefined ? 'no offset is committed' : `the committed offset is ${offset}`}`;
  return [`What happened to ${id}:`, ...story.sort((a, b) => a.atMs - b.atMs).map(eventText), `     end  ${end}`, ''];
}

function exitEvent({ atMs, fault, isProvoked, text }: Exit): ChaosEvent {
  const when = isProvoked && fault !== null ? `after ${fault}` : 'without a fault';
  return { atMs, fault: null, isApplied: false, text: `${when}: ${text}` };
}

/** Only its author knows whether an application meant to exit. */
function exitLines(exits: readonly ChaosEvent[]): string[] {
  if (exits.length === 0) return [];
  return [
    `The application exited by itself ${counted(exits.length, 'time')}. Check that each exit is intended:`,
    ...exits.slice(0, MAX_EXAMPLES).map(eventText),
    ...(exits.length > MAX_EXAMPLES ? ['  The timeline has the other exits.'] : []),
    '',
  ];
}

function totalsLine({ options, ledger: { received, unrecognized, fanOut } }: Evidence, sent: number): string {
  const unknown = unrecognized === 0 ? '' : `, ${unrecognized} of them without an id`;
  const each = fanOut.max === 1 ? '' : ` An input has ${[...new Set([fanOut.min, fanOut.max])].join(' to ')} outputs.`;
  return `Sent ${counted(sent, 'record')} to ${options.input}, and read ${countText(received)} from ${options.output}${unknown}.${each}`;
}

export function buildReport(evidence: Evidence, seed: number, commandLine?: string): ChaosReport {
  const { entries, received, unrecognized } = evidence.ledger;
  const timeline = evidence.timeline.toSorted((a, b) => a.atMs - b.atMs);
  const faultsMet = [...new Set(timeline.flatMap(({ fault, isApplied }) => (isApplied && fault ? [fault] : [])))];
  const failures = failuresOf(evidence);
  const problems = (failures.length > 0 ? failures : evidence.problems).map(({ text }) => text);
  if (problems.length === 0 && faultsMet.length === 0)
    problems.push('no fault could be applied, so nothing was tested');
  const passed = problems.length === 0;
  const verdict = failures.length > 0 ? 'failed' : passed ? 'passed' : 'not-shown';
  const findings = Object.entries(findingsOf(evidence)).map(([kind, all]): [Kind, ChaosFinding] => [
    kind as Kind,
    { count: all.length, examples: all.slice(0, MAX_EXAMPLES).map(toRecord) },
  ]);
  const properties = Object.entries(propertiesOf(evidence));
  const checked = properties.flatMap(([name, reason]) => (reason === null ? [name as ChaosProperty] : []));
  const unchecked = properties.flatMap(([name, reason]) => (reason === null ? [] : [`${name} (${reason})`]));
  const likelyMistakes = failures.flatMap(({ mistake }) => mistake ?? []);
  const sent = entries.filter(({ isAborted }) => !isAborted).length;
  const exits = evidence.exits.map(exitEvent);
  const text = [
    'Timeline:',
    ...timeline.map(eventText),
    '',
    totalsLine(evidence, sent),
    ...findings.flatMap(([kind, finding]) => findingLines(evidence, kind, finding)),
    '',
    `Faults met: ${faultsMet.join(', ') || 'none'}`,
    `Checked: ${checked.join(', ') || 'nothing'}`,
    ...(unchecked.length === 0 || checked.length === 0 ? [] : [`Not checked: ${unchecked.join(', ')}`]),
    '',
    ...(verdict === 'failed' ? [] : exitLines(exits)),
    ...failures.slice(0, 1).flatMap((failure) => storyLines(evidence, timeline, failure)),
    ...likelyMistakes.map((mistake) => `Likely mistake: ${mistake}`),
    ...(passed || commandLine === undefined ? [] : [`Repeat with: ${commandLine}`, '']),
    passed ? 'Passed.' : `${verdict === 'failed' ? 'Failed' : 'Not shown'}: ${problems.join('; ')}.`,
    `Seed ${seed} repeats the schedule of faults, but not the application's timing.`,
  ].join('\n');
  const counts = { sent, received, unrecognized, ...(Object.fromEntries(findings) as Record<Kind, ChaosFinding>) };
  return {
    version: 1,
    passed,
    verdict,
    problems,
    likelyMistakes,
    faultsMet,
    checked,
    seed,
    ...counts,
    exits,
    timeline,
    text,
  };
}
