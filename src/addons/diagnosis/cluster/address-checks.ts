/** Checks that each broker's advertised address leads to that broker. */
import type { BrokerSnapshot } from '../../../admin/cluster/snapshot.ts';
import { hostOf } from '../../../base/address-text.ts';
import { type HostedBroker, withHostIds } from '../../../base/broker-hosts.ts';
import { isLoopbackHost } from '../../../base/ip-address.ts';
import { getOrCreate } from '../../../base/maps.ts';
import type { Examination } from '../examination.ts';
import type { AddressProbe } from './address-probe.ts';
import type { Statuses } from './broker-status.ts';
import { impactOf, type Trouble } from './replication.ts';

export type Probes = ReadonlyMap<number, AddressProbe>;

const FIX = { action: 'fix-advertised-address' } as const;

export function isFenced({ gaps, isOnline }: BrokerSnapshot): boolean {
  return !isOnline && gaps.some(({ reason }) => reason === 'offline');
}

export function isLoopback(address: string | null): boolean {
  return address !== null && isLoopbackHost(address.replace(/:\d+$|[[\]]/g, ''));
}

export function hostedBrokers(brokers: readonly BrokerSnapshot[]): (BrokerSnapshot & HostedBroker)[] {
  return withHostIds(brokers.map((broker) => ({ ...broker, host: hostOf(broker.address ?? String(broker.id)) })));
}

export async function probeAddresses(exam: Examination): Promise<Probes> {
  const keyOf = ({ id, isOnline }: BrokerSnapshot) => `${id} ${isOnline}`;
  const brokers = exam.snapshot.brokers.filter((broker) => !isFenced(broker));
  const probes = await exam.lookUp('addressProbe', 'addresses', brokers, keyOf);
  return new Map([...probes].map(([key, probe]) => [Number.parseInt(key, 10), probe]));
}

/** Brokers on different hosts may each have a listener on the same loopback address, for local tools. */
function addressesOf({ id, address }: BrokerSnapshot, statuses: Statuses): Set<string> {
  const listeners = statuses.get(id)?.configs?.get('advertised.listeners') ?? '';
  const others = listeners.match(/(?<=:\/\/)[^,\s]+:[1-9]\d*/g) ?? [];
  const usable = others.filter((other) => !isLoopback(other) || isLoopback(address));
  return new Set(address === null ? usable : [address, ...usable]);
}

/** Returns the brokers whose address is at fault. That also explains why their followers are behind. */
export function checkAddresses(
  exam: Examination,
  probes: Probes,
  statuses: Statuses,
  troubles: readonly Trouble[],
): Set<number> {
  if (probes.values().every(({ outcome }) => outcome !== 'silent')) exam.ran('addresses');
  const listed = exam.snapshot.brokers.filter((broker) => !isFenced(broker));
  const symptomsOf = (ids: readonly number[]) =>
    impactOf(
      exam,
      troubles.filter(({ leader }) => ids.includes(leader)),
    ).symptoms;
  const users = new Map<string, number[]>();
  for (const broker of listed) {
    for (const address of addressesOf(broker, statuses)) getOrCreate(users, address, () => []).push(broker.id);
  }
  const faulty = new Set<number>();
  for (const [address, brokers] of users) {
    if (brokers.length < 2) continue;
    const isInUse = listed.some((broker) => broker.address === address);
    if (isInUse) for (const id of brokers) faulty.add(id);
    exam.report(
      { cause: 'address-shared', brokers, address },
      {
        subject: address,
        severity: isInUse ? 'critical' : 'warning',
        link: { to: 'brokers' },
        actions: [FIX],
        symptoms: symptomsOf(brokers),
      },
    );
  }
  for (const { id: broker, address } of listed) {
    const probe = probes.get(broker);
    if (probe === undefined || probe.outcome === 'reached' || probe.outcome === 'silent' || faulty.has(broker))
      continue;
    faulty.add(broker);
    exam.report(
      { cause: 'broker-unreachable', broker, address, reason: 'reason' in probe ? probe.reason : null },
      {
        subject: broker,
        severity: 'critical',
        link: { to: 'broker', broker },
        actions: [probe.outcome === 'rejected' ? { action: 'match-listener' } : FIX],
        possibleCauses: probe.outcome === 'running' ? ['address-wrong', 'address-blocked', 'broker-saturated'] : [],
        symptoms: symptomsOf([broker]),
      },
    );
  }
  return faulty;
}
