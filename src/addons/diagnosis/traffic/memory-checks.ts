/** Reports a broker's memory shortage, and the applications that leak state or stall. Only kts brokers have this evidence. */
import { quotaArguments, quotaScope } from '../../../config/client-identity.ts';
import type { ClientIdentity, ClientLeak, ClientPressure, HeavyWriter } from '../../../config/status-keys.ts';
import { clientIdPattern } from '../../../network/server/application.ts';
import { CAUSES } from '../causes/all.ts';
import type { Statuses } from '../cluster/broker-status.ts';
import type { Examination, Report } from '../examination.ts';

const STALLS = CAUSES['uploads-stalled'].thresholds;

const NAMED_OWNER_PART = 1 / 4;
const FREE_STATE: Report['actions'] = [{ action: 'free-state' }, { action: 'raise-memory' }];

type BrokerLeak = ClientLeak & { readonly broker: number; readonly share: number };

/** Uses the pattern, because a broker that has seen only one instance reports that instance's id. */
const subjectOf = ({ clientId, user, address }: ClientIdentity) => `${clientIdPattern(clientId)}:${user}:${address}`;

function remedies(writer: HeavyWriter | undefined): Report['actions'] {
  if (writer?.quotaBytes === undefined) return [{ action: 'raise-memory' }];
  const command = quotaArguments(writer.client, writer.quotaBytes);
  return [{ action: 'limit-writer', scope: quotaScope(writer.client), command }, { action: 'raise-memory' }];
}

function checkBroker(exam: Examination, broker: number, pressure: ClientPressure): void {
  const { memory, waiting, stalls = [], owners = [], heaviestWriter } = pressure;
  const link = { to: 'broker', broker } as const;
  for (const { client, count } of stalls) {
    const severity = waiting !== undefined || count >= STALLS.warning ? 'warning' : 'notice';
    exam.report(
      { cause: 'uploads-stalled', broker, client, count, waiting },
      { subject: `${broker}:${subjectOf(client)}`, severity, link, actions: [{ action: 'check-frozen-client' }] },
    );
  }
  if (waiting !== undefined && stalls.length === 0) {
    exam.report(
      { cause: 'writers-waiting', broker, ...waiting, writer: heaviestWriter },
      {
        subject: broker,
        severity: waiting.applications > 1 ? 'warning' : 'notice',
        link,
        actions: remedies(heaviestWriter),
      },
    );
  }
  for (const { isTight, use, usedBytes, limitBytes } of memory) {
    if (!isTight) continue;
    // An owner of a small part would be blamed for the state of others.
    const owner = owners.find(({ heldBytes }) => heldBytes >= NAMED_OWNER_PART * usedBytes);
    const cause = use === 'process' ? { writer: heaviestWriter } : { owner };
    exam.report(
      { cause: 'memory-near-limit', broker, use, usedBytes, limitBytes, ...cause },
      {
        subject: `${broker}:${use}`,
        severity: 'warning',
        link,
        actions: use === 'process' ? remedies(heaviestWriter) : FREE_STATE,
      },
    );
  }
}

function leaksOf(broker: number, { leaks = [], memory }: ClientPressure): BrokerLeak[] {
  const pool = memory.find(({ use }) => use === 'state');
  const share = pool?.limitBytes ? pool.usedBytes / pool.limitBytes : 0;
  return leaks.map((leak) => ({ ...leak, broker, share }));
}

function reportLeaks(exam: Examination, leaks: readonly BrokerLeak[]): void {
  for (const [subject, parts] of Map.groupBy(leaks, ({ kind, client }) => `${kind}:${subjectOf(client)}`)) {
    const { kind, client } = parts[0] as BrokerLeak;
    const sum = (field: 'recent' | 'total') => parts.reduce((count, part) => count + part[field], 0);
    const brokers = parts.map(({ broker }) => broker);
    const share = Math.max(...parts.map((part) => part.share));
    const action = kind === 'producers' ? 'reuse-clients' : 'reuse-names';
    const severity = kind === 'transactionalIds' && share < 1 / 2 ? 'notice' : 'warning';
    exam.report(
      { cause: 'client-leaking', kind, client, brokers, share, recent: sum('recent'), total: sum('total') },
      { subject, severity, link: { to: 'brokers' }, actions: [{ action }] },
    );
  }
}

export function checkMemory(exam: Examination, statuses: Statuses): void {
  if (exam.viewer.isRestricted) return;
  const leaks: BrokerLeak[] = [];
  for (const [broker, { pressure }] of statuses) {
    if (pressure === undefined) {
      exam.skip('memory', 'unsupported');
      continue;
    }
    if (pressure.leaks === undefined) exam.skip('memory', 'denied');
    else exam.ran('memory');
    checkBroker(exam, broker, pressure);
    leaks.push(...leaksOf(broker, pressure));
  }
  reportLeaks(exam, leaks);
}
