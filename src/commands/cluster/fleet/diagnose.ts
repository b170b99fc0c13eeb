/** What is wrong with a cluster, from what its hosts tell: each finding says where, what, and what to do. */
import { hasBroker } from '../layout.ts';
import type { DiskFacts, NodeFacts, TriedAddress } from './host-facts.ts';

export interface Finding {
  readonly host: string;
  /** Undefined for what concerns the whole host. */
  readonly nodeId: number | undefined;
  readonly problem: string;
  readonly remedy: string;
}

/** Sessions, transactions and retention compare times of different hosts. */
const CLOCK_MS = 1_000;
const DISK_SHARE = 0.1;
const MIB = 1024;
const LEAST_FREE_KIB = 1024 * MIB;
/** A broker holds several files for each partition, and a socket for each client. */
const LEAST_OPEN_FILES = 65_536;
const OWN_ADDRESS = /^(?:localhost|127\.[\d.]+|::1|0\.0\.0\.0|::|)$/;

type Report = (problem: string, remedy: string) => Finding;

function reportOf({ node }: NodeFacts): Report {
  return (problem, remedy) => ({ host: node.host, nodeId: node.id, problem, remedy });
}

function nodeIdOf(properties: ReadonlyMap<string, string>): string | undefined {
  return (properties.get('node.id') ?? properties.get('broker.id'))?.trim();
}

/** The host of each address that the node tells its clients and the other nodes. */
export function advertisedAddresses(properties: ReadonlyMap<string, string>): string[] {
  const text = properties.get('advertised.listeners') || properties.get('listeners') || '';
  return text.split(',').flatMap((listener) => listener.trim().split('://')[1] ?? []);
}

function hostOf(address: string): string {
  return address.slice(0, address.lastIndexOf(':')).replace(/^\[|\]$/g, '');
}

function aboutFile(facts: NodeFacts, isAlone: boolean): Finding[] {
  const { node, properties } = facts;
  const report = reportOf(facts);
  if (properties === undefined)
    return [report(`there is no ${node.file}`, 'kts cluster init makes it; or mend config')];
  const found: Finding[] = [];
  const id = nodeIdOf(properties);
  if (id !== String(node.id)) {
    found.push(
      report(`its server.properties has node.id ${id ?? '(none)'}`, `make it ${node.id}, as in the cluster file`),
    );
  }
  if (isAlone) return found;
  const explicit = (properties.get('advertised.listeners') ?? '') !== '';
  for (const address of advertisedAddresses(properties)) {
    const host = hostOf(address);
    // Without a host in listeners, the node takes the name of its machine.
    if (!OWN_ADDRESS.test(host) || (host === '' && !explicit)) continue;
    const remedy = `name an address that other hosts reach, such as ${node.host}, in advertised.listeners`;
    found.push(report(`it tells others to connect to ${address}, which is each host itself`, remedy));
  }
  return found;
}

function gib(kib: number): string {
  return `${(kib / 1024 / 1024).toFixed(1)} GiB`;
}

function aboutDisk(facts: NodeFacts, disk: DiskFacts): Finding[] {
  const report = reportOf(facts);
  const found: Finding[] = [];
  if (disk.freeKib < Math.min(LEAST_FREE_KIB, disk.totalKib) || disk.freeKib < disk.totalKib * DISK_SHARE) {
    const remedy = 'shorten retention (kts configs), move partitions (kts reassign-partitions), or add space';
    found.push(report(`${disk.directory} has ${gib(disk.freeKib)} of ${gib(disk.totalKib)} left`, remedy));
  }
  if (disk.clusterId === undefined) {
    found.push(report(`${disk.directory} is not formatted`, 'kts cluster init formats it'));
  }
  if (disk.nodeId !== undefined && disk.nodeId !== String(facts.node.id)) {
    found.push(
      report(`${disk.directory} belongs to node ${disk.nodeId}`, 'give the node its own directory, or its former id'),
    );
  }
  return found;
}

function aboutNode(facts: NodeFacts, isAlone: boolean): Finding[] {
  const report = reportOf(facts);
  const found = [...aboutFile(facts, isAlone), ...facts.disks.flatMap((disk) => aboutDisk(facts, disk))];
  if (!facts.hasProgram) {
    const remedy = 'name it with run=, or its directory (and that of node or java) with path= in the cluster file';
    found.push(report(`there is no ${facts.node.run}`, remedy));
  }
  if (facts.pid === undefined) found.push(report('it does not run', `kts cluster start --node-id ${facts.node.id}`));
  if (hasBroker(facts.node.roles) && facts.openFiles < LEAST_OPEN_FILES) {
    const remedy = `raise it to ${LEAST_OPEN_FILES} or more (ulimit -n, LimitNOFILE=), and restart the node`;
    found.push(report(`it may open ${facts.openFiles} files`, remedy));
  }
  return found;
}

function differentClusters(all: readonly NodeFacts[], clusterId: string | undefined): Finding[] {
  const counts = new Map<string, number>();
  for (const id of all.flatMap(({ disks }) => disks.flatMap((disk) => disk.clusterId ?? []))) {
    counts.set(id, (counts.get(id) ?? 0) + 1);
  }
  const most = clusterId ?? [...counts].sort((a, b) => b[1] - a[1])[0]?.[0];
  return all.flatMap((facts) =>
    facts.disks.flatMap((disk) => {
      if (disk.clusterId === undefined || disk.clusterId === most) return [];
      const problem = `${disk.directory} belongs to cluster ${disk.clusterId}, not ${most}`;
      return [reportOf(facts)(problem, 'another cluster was formatted there: name another directory, or empty it')];
    }),
  );
}

function doubleIds(all: readonly NodeFacts[]): Finding[] {
  const first = new Map<string, NodeFacts>();
  return all.flatMap((facts) => {
    const id = facts.properties === undefined ? undefined : nodeIdOf(facts.properties);
    if (id === undefined) return [];
    const other = first.get(id);
    if (other === undefined) first.set(id, facts);
    if (other === undefined) return [];
    return [reportOf(facts)(`it has node.id ${id}, as the node on ${other.node.host} has`, 'each node needs its own')];
  });
}

/** The clock that stands in the middle is taken for the right one. */
function clocksApart(all: readonly NodeFacts[]): Finding[] {
  const sorted = all.map(({ clockAheadMs }) => clockAheadMs).sort((a, b) => a - b);
  const middle = sorted[Math.floor((sorted.length - 1) / 2)] ?? 0;
  const seen = new Set<string>();
  return all.flatMap((facts) => {
    const apart = facts.clockAheadMs - middle;
    const { host } = facts.node;
    if (seen.has(host) || Math.abs(apart) - facts.clockErrorMs * 2 < CLOCK_MS) return [];
    seen.add(host);
    const problem = `its clock is ${(Math.abs(apart) / 1000).toFixed(1)} s ${apart > 0 ? 'ahead' : 'behind'}`;
    return [{ host, nodeId: undefined, problem, remedy: 'run chrony or another NTP client there' }];
  });
}

function closedAddresses(tried: readonly TriedAddress[]): Finding[] {
  return tried.flatMap(({ from, to, address, isReached }) => {
    if (isReached !== false) return [];
    const problem = `it cannot connect to ${address} of node ${to.id}`;
    return [
      {
        host: from.host,
        nodeId: undefined,
        problem,
        remedy: `open the port in the firewall of ${to.host}, or mend its address`,
      },
    ];
  });
}

export function diagnose(
  all: readonly NodeFacts[],
  tried: readonly TriedAddress[],
  clusterId: string | undefined,
): Finding[] {
  const reached = all.filter(({ unreached }) => unreached === undefined);
  const isAlone = new Set(all.map(({ node }) => node.host)).size === 1;
  return [
    ...reached.flatMap((facts) => aboutNode(facts, isAlone)),
    ...differentClusters(reached, clusterId),
    ...doubleIds(reached),
    ...clocksApart(reached),
    ...closedAddresses(tried),
  ];
}
