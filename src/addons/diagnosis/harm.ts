/**
 * The harm that a finding does now. It orders the findings for the doctor, the dashboard, alerts and MCP. The dashboard
 * bundles this file, so it must not import a check or a Node module.
 */
import { API_KINDS, APIS } from '../../protocol/apis.ts';
import type { Finding, Severity } from './finding.ts';

/** The worst harm comes first. */
const HARMS = ['lost-data', 'rejected-writes', 'stopped-readers', 'lag', 'risk'] as const;

export type Harm = (typeof HARMS)[number];

const SEVERITIES: readonly Severity[] = ['critical', 'warning', 'notice'];
const HARM_TO = { writers: 'rejected-writes', readers: 'stopped-readers', operators: 'risk' } as const;

/** A client that fails before its first request, such as in authentication, may be a producer. */
function harmOfRejection(apiName: string): Harm {
  const api = APIS.find(({ name }) => name === apiName);
  return HARM_TO[api === undefined ? 'writers' : API_KINDS[api.kind].neededBy];
}

function harmOfCause(finding: Finding): Harm {
  switch (finding.cause) {
    case 'records-lost':
    case 'records-deleted-early':
    case 'offsets-jumped':
      return 'lost-data';
    case 'state-topic-expiring':
      return finding.hasLost ? 'lost-data' : 'risk';
    case 'quorum-lost':
    case 'address-shared':
    case 'broker-unreachable':
    case 'partitions-offline':
      return 'rejected-writes';
    case 'internal-topic-missing':
      return finding.topic === '__transaction_state' ? 'rejected-writes' : 'stopped-readers';
    case 'requests-rejected':
      return harmOfRejection(finding.api);
    case 'consumer-stuck':
    case 'consumer-stopped':
    case 'consumer-not-committing':
    case 'record-corrupt':
    case 'open-transaction':
    case 'offset-past-end':
    case 'subscription-missing':
    case 'partitions-unassigned':
    case 'group-rebalancing':
    case 'remote-read-failing':
    case 'connect-down':
    case 'connector-failed':
    case 'connector-idle':
    case 'mirror-stalled':
      return 'stopped-readers';
    case 'consumer-slow':
    case 'consumer-throttled':
    case 'clients-throttled':
    case 'records-expiring':
    case 'mirror-behind':
    case 'writers-waiting':
    case 'broker-slow':
    case 'disk-slow':
      return 'lag';
    default:
      return 'risk';
  }
}

/** Returns the worst harm of the finding's cause and symptoms. A notice may be intended or pass, so it is only a risk. */
export function harmOf(finding: Finding): Harm {
  if (finding.severity === 'notice') return 'risk';
  const harms = new Set([harmOfCause(finding)]);
  for (const { symptom } of finding.symptoms) {
    if (symptom === 'offline' || symptom === 'below-min-isr') harms.add('rejected-writes');
    if (symptom === 'groups-held-back' || symptom === 'groups-unavailable') harms.add('stopped-readers');
  }
  return HARMS.find((harm) => harms.has(harm)) ?? 'risk';
}

/** Whether a list must show the finding even if it hides others to stay short. */
export function isNeverFolded(finding: Finding): boolean {
  const harm = harmOf(finding);
  return harm === 'lost-data' || harm === 'rejected-writes';
}

/** Sorts by harm, and then by severity. */
export function compareHarm(a: Finding, b: Finding): number {
  const byHarm = HARMS.indexOf(harmOf(a)) - HARMS.indexOf(harmOf(b));
  return byHarm || SEVERITIES.indexOf(a.severity) - SEVERITIES.indexOf(b.severity);
}

/** Returns undefined if there are no findings. The most harmful finding is not always the most severe. */
export function worstSeverity(findings: readonly Finding[]): Severity | undefined {
  return SEVERITIES.find((severity) => findings.some((finding) => finding.severity === severity));
}
