/** Words a diagnosis for the terminal. */

import {
  type Check,
  type Diagnosis,
  type Finding,
  incompleteChecks,
  type Repair,
  type SkippedCheck,
  type Symptom,
} from '../../addons/diagnosis/finding.ts';
import {
  durationOf,
  type Incident,
  incidentsOf,
  namesLikeliest,
  symptomsOf,
} from '../../addons/diagnosis/incidents.ts';
import { CHECK_NAMES } from '../../addons/diagnosis/wording/checks.ts';
import { CONDITIONS } from '../../addons/diagnosis/wording/conditions.ts';
import { partitionsText, someOf } from '../../addons/diagnosis/wording/phrases.ts';
import { POSSIBLE_CAUSES } from '../../addons/diagnosis/wording/possible-causes.ts';
import type { Style } from '../../addons/diagnosis/wording/style.ts';
import { wordAdvice, wordCause } from '../../addons/diagnosis/wording/words.ts';
import { namesText } from '../../admin/warnings/warning.ts';
import { spanText } from '../../base/duration.ts';
import { counted, plural } from '../../base/plural.ts';
import { printable } from '../../base/printable.ts';
import { shellQuoted } from '../../base/shell-words.ts';
import { sizeText } from '../../base/size-text.ts';
import { utcText } from './silences.ts';

type CommandLine = (args: readonly string[]) => string;

const LIST_WIDTH = 100;
const STYLE: Style = { variant: 'en', record: 'record', bytes: sizeText, span: spanText };

/** Returns the headline, and the evidence if the headline does not have it all. */
export function causeText(finding: Finding): readonly string[] {
  return wordCause(finding, STYLE);
}

function symptomText(symptom: Symptom): string {
  switch (symptom.symptom) {
    case 'brokers-down':
      return `broker${plural(symptom.brokers.length)} ${symptom.brokers.join(', ')} ${symptom.brokers.length === 1 ? 'is' : 'are'} down`;
    case 'below-min-isr':
      return partitionsText(symptom, 'below min.insync.replicas (acks=all fails)');
    case 'groups-held-back':
      return `${counted(symptom.count, 'group')} cannot advance: ${someOf(symptom.groups, symptom.count)}`;
    case 'groups-unavailable':
      return 'some groups cannot commit offsets';
    default:
      return partitionsText(symptom, symptom.symptom);
  }
}

function repairText(repair: Repair): string {
  if (repair.loss === undefined) return actionText(repair);
  const { records } = repair.loss;
  const text =
    repair.onlyIf && repair.onlyIf !== 'records-unneeded'
      ? `${CONDITIONS[repair.onlyIf].en}, ${actionText(repair).replace(/^./, (first) => first.toLowerCase())}`
      : actionText(repair);
  return `[LOSES DATA: ${records === null ? 'amount unknown' : counted(records, 'record')}] ${text}`;
}

function actionText(repair: Repair): string {
  switch (repair.action) {
    case 'skip-record':
      return "Stop the group's consumers and skip the record";
    case 'reset-offsets':
      return `Stop the group's consumers and reset it to the ${repair.to} offset`;
    case 'abort-transaction':
      return 'Abort the transaction';
    case 'terminate-transaction':
      return 'Abort the transaction and fence its producer';
    case 'elect-preferred':
      return 'Elect the preferred leaders';
    case 'balance':
      return 'Balance the cluster';
    case 'elect-unclean':
      return (
        `${counted(repair.partitionCount, 'partition')} ${repair.partitionCount === 1 ? 'waits' : 'wait'} for broker ${repair.broker}, which may have records that the other replicas lack. ` +
        `Unless all nodes run kts, starting it with an empty disk can erase those replicas. Only if every unavailable replica has lost its data, accept that loss${repair.partitionCount === 1 ? '' : ' for each partition'}`
      );
    case 'drain':
      return `Move the replicas off broker ${repair.broker}`;
    case 'change-retention':
      if (repair.config === 'local.retention.ms')
        return `Keep less of ${repair.topic} on the disks; the records stay in remote storage`;
      return repair.value === null
        ? `Shorten the retention of ${repair.topic}, which deletes records`
        : 'Keep the records for longer';
    case 'change-min-isr':
      return 'Accept writes with fewer copies, at the risk of losing them';
    case 'add-partitions':
      return 'Only if more consumers must work at once, add partitions. This cannot be undone, and changes the partition of existing keys';
    default:
      return wordAdvice(repair, STYLE);
  }
}

const CHECKS: Readonly<Record<Check, { readonly en: string }>> = {
  trends: {
    en: 'lagging followers, open transactions, stuck or idle consumers, rebalances, compaction, record samples and hot partitions',
  },
  silences: { en: 'silences' },
  ...CHECK_NAMES,
};

const REASONS: Readonly<Record<SkippedCheck['reason'], string>> = {
  'too-early': 'the cluster was not observed for long enough; see --duration',
  unsupported: 'the brokers do not report this',
  denied: 'permission denied',
  'not-covered': 'beyond the limits of the diagnosis',
  'too-many': 'only the first suspects were looked up',
  failed: 'a request failed',
};

const STOPPED_EARLY = 'the doctor stopped early to report a critical finding; pass --duration to keep observing';
const UNCONFIRMED_SKIP =
  "Nothing shows that the record is at fault, and skipping it loses data. If the consumer's log confirms that cause, --json has the command.";

/** Only repeated crashes at one offset point to its record. */
function isUnconfirmedSkip(finding: Finding, { action }: Repair): boolean {
  return action === 'skip-record' && finding.cause === 'consumer-stuck' && (finding.restarts ?? 0) < 2;
}

function recordCommand({ link }: Finding): string[] | undefined {
  if (link.to !== 'record') return undefined;
  return [
    'console-consumer',
    `--topic=${link.topic}`,
    '--partition',
    String(link.partition),
    '--offset',
    String(link.offset),
    '--max-messages',
    '1',
  ];
}

/** Breaks the list between its items. */
function listLines(label: string, items: readonly string[]): string[] {
  const lines = [label];
  for (const [at, item] of items.entries()) {
    if (`${lines.at(-1)} ${item},`.length > LIST_WIDTH) lines.push(' ');
    lines.push(`${lines.pop()} ${item}${at < items.length - 1 ? ',' : ''}`);
  }
  return items.length === 0 ? [] : lines;
}

const hostLine = (repair: Repair | undefined) => repair?.hostCommand && `    ${repair.hostCommand}`;

function findingLines(finding: Finding, commandLine: CommandLine): string[] {
  const [headline, ...evidence] = causeText(finding);
  const read = recordCommand(finding);
  return [
    `${finding.severity}: ${headline}`,
    ...evidence.map((text) => `  ${text}`),
    ...finding.symptoms.map((symptom) => `  - ${symptomText(symptom)}`),
    ...(finding.possibleCauses
      ? ['  Possible causes:', ...finding.possibleCauses.map((name) => `  - ${POSSIBLE_CAUSES[name].en}`)]
      : []),
    ...(read === undefined ? [] : ['  Read the record:', commandLine(read)]),
    ...finding.repairs.flatMap((repair) => {
      if (isUnconfirmedSkip(finding, repair)) return [`  ${UNCONFIRMED_SKIP}`];
      const line = repair.command ? commandLine(repair.command) : hostLine(repair);
      return line ? [`  ${repairText(repair)}:`, line] : [`  ${repairText(repair)}.`];
    }),
    `  Finding id: ${finding.id}`,
  ];
}

function sinceText(lead: Finding, atMs: number): string | undefined {
  const duration = durationOf(lead, atMs);
  if (duration === undefined) return undefined;
  const span = spanText(duration.ms);
  return duration.isExact ? `Since ${utcText(atMs - duration.ms)} (${span})` : `For at least ${span}`;
}

/** Names the groups of the related findings, unless the headline or the extent names them already. */
function affectedText({ lead, related }: Incident, extent: string): string | undefined {
  const shown = `${causeText(lead)[0]} ${extent}`.split(/[\s,;:()]+/);
  const groups = new Set(related.flatMap((finding) => ('group' in finding && finding.group) || []));
  const names = [...groups].filter((group) => !shown.includes(group));
  return names.length === 0
    ? undefined
    : `It affects ${namesText({ names: names.slice(0, 3), count: names.length }, 'group')}.`;
}

/** Takes at most five lines: the cause, its extent, one action with its command, and the id. */
function incidentLines(incident: Incident, atMs: number, commandLine: CommandLine): string[] {
  const { lead, related, severity } = incident;
  const repair = lead.repairs[0];
  const likeliest = namesLikeliest(lead) ? undefined : lead.possibleCauses?.[0];
  const extent = [sinceText(lead, atMs), symptomsOf(incident).map(symptomText).join('; ')].filter(Boolean).join(': ');
  const guess = likeliest && `Most likely: ${POSSIBLE_CAUSES[likeliest].en.split(/(?<=\.) /)[0]}`;
  const error = lead.cause === 'connector-failed' && lead.error && `Error: ${lead.error}`;
  const facts = [
    extent && `${extent.replace(/^./, (first) => first.toUpperCase())}.`,
    affectedText(incident, extent),
    guess,
    error,
  ]
    .filter(Boolean)
    .join(' ');
  const read = repair?.command ? undefined : recordCommand(lead);
  const command = repair?.command ?? read;
  const line = command ? commandLine(command) : hostLine(repair);
  const count = new Set([lead, ...related].flatMap(({ repairs }) => repairs[0]?.command?.join(' ') ?? [])).size;
  const others = repair?.command && count > 1 ? ` (the first of ${count} commands that --details lists)` : '';
  const action = [repair && repairText(repair), read && 'Read the record'].filter(Boolean).join('. ');
  return [
    `${severity}: ${causeText(lead)[0]}`,
    ...(facts ? [`  ${facts}`] : []),
    ...(action ? [`  ${action}${others}${line ? ':' : '.'}`] : []),
    ...(line ? [line] : []),
    `  Finding id: ${lead.id}${related.length > 0 ? ` (and ${counted(related.length, 'related finding')})` : ''}`,
  ];
}

/** `connection` has the arguments that make a command connect to the cluster. */
export function diagnosisLines(
  { findings, silenced, omitted, checked, skipped, partlyChecked = [], isComplete, observedMs, atMs }: Diagnosis,
  connection: readonly string[],
  { hasStoppedEarly = false, hasDetails = false } = {},
): string[] {
  const commandLine: CommandLine = (args) => `    kts ${[...args, ...connection].map(shellQuoted).join(' ')}`;
  const incidents = incidentsOf(findings);
  const lines = incidents.flatMap((incident) => {
    if (!hasDetails) return [...incidentLines(incident, atMs, commandLine), ''];
    return [incident.lead, ...incident.related].flatMap((finding) => [...findingLines(finding, commandLine), '']);
  });
  if (!hasDetails && incidents.length > 0) lines.push('Pass --details for the evidence and other possible causes.');
  for (const finding of silenced) {
    const { id, untilMs, author, reason } = finding.silence;
    lines.push(
      `silenced ${finding.severity}: ${causeText(finding)[0]}`,
      `  Until ${utcText(untilMs)}, by ${author}: ${reason}`,
      `  Finding id: ${finding.id}`,
      ...(id === finding.id ? [] : [`  Silence id: ${id}`]),
      '',
    );
  }
  if (omitted > 0) lines.push(`${counted(omitted, 'further finding')} not shown`);
  if (findings.length === 0) {
    lines.push(
      `no ${silenced.length > 0 ? 'other ' : ''}problems found in ${observedMs > 0 ? spanText(observedMs) : 'one sample'}${isComplete ? '' : ', but a part of the cluster could not be checked'}`,
    );
  }
  // During an incident, the findings should be the last thing to scroll away.
  const isHealthy = findings.every(({ severity }) => severity === 'notice');
  if (isHealthy)
    lines.push(
      ...listLines(
        'checked:',
        (Object.keys(CHECKS) as Check[]).filter((check) => checked.includes(check)).map((check) => CHECKS[check].en),
      ),
    );
  for (const [label, limits] of Object.entries({ 'partly checked': partlyChecked, 'not checked': skipped })) {
    for (const [reason, all] of Map.groupBy(limits, ({ reason }) => reason)) {
      const why = hasStoppedEarly && reason === 'too-early' ? STOPPED_EARLY : REASONS[reason];
      lines.push(`${label}: ${all.map(({ check }) => CHECKS[check].en).join(', ')} (${why})`);
    }
  }
  const hasBackups =
    checked.includes('backups') ||
    incompleteChecks({ skipped, partlyChecked }).some(({ check }) => check === 'backups');
  if (isHealthy && !hasBackups) lines.push('not checked: backups (pass --backup DIR)');
  return (lines.at(-1) === '' ? lines.slice(0, -1) : lines).map((line) => printable(line));
}
