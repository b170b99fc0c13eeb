/** What `kts cluster doctor` finds in the facts of hosts: one fault at a time in a healthy cluster. */
import { describe, expect, it } from 'vitest';
import { parseFleet } from '../../../../src/commands/cluster/fleet/cluster-file.ts';
import { diagnose } from '../../../../src/commands/cluster/fleet/diagnose.ts';
import type { DiskFacts, NodeFacts } from '../../../../src/commands/cluster/fleet/host-facts.ts';

const { nodes } = parseFleet('node id=1 host=h1 dir=/a\nnode id=2 host=h2 dir=/a\nnode id=3 host=h3 dir=/a', 'a.conf');
const GIB = 1024 * 1024;

function healthy(): NodeFacts[] {
  return nodes.map((node) => ({
    node,
    unreached: undefined,
    pid: 100 + node.id,
    properties: new Map([
      ['node.id', String(node.id)],
      ['listeners', 'PLAINTEXT://:9092'],
      ['advertised.listeners', `PLAINTEXT://${node.host}:9092`],
    ]),
    disks: [{ directory: '/a/data', totalKib: 100 * GIB, freeKib: 50 * GIB, clusterId: 'c', nodeId: String(node.id) }],
    openFiles: 100_000,
    clockAheadMs: 5,
    clockErrorMs: 40,
    hasProgram: true,
  }));
}

function withDisk(change: Partial<DiskFacts>): Partial<NodeFacts> {
  return { disks: [{ ...(healthy()[1]?.disks[0] as DiskFacts), ...change }] };
}

function withProperties(...pairs: [string, string][]): Partial<NodeFacts> {
  return { properties: new Map([...(healthy()[1]?.properties ?? []), ...pairs]) };
}

/** The findings when the second node differs. */
function findings(change: Partial<NodeFacts>): string[] {
  const all = healthy().map((facts, at) => (at === 1 ? { ...facts, ...change } : facts));
  return diagnose(all, [], 'c').map(({ host, problem }) => `${host}: ${problem}`);
}

describe('the doctor', () => {
  it('finds nothing in a healthy cluster', () => {
    expect(findings({})).toEqual([]);
    // Blanks at the end of a line belong to a value, and a node passes over them.
    expect(findings(withProperties(['node.id', '2 ']))).toEqual([]);
  });

  it.each<[string, Partial<NodeFacts>, string[]]>([
    [
      'an address that is each host itself',
      withProperties(['advertised.listeners', 'PLAINTEXT://localhost:9092']),
      ['it tells others to connect to localhost:9092, which is each host itself'],
    ],
    [
      'an id that another node has',
      withProperties(['node.id', '1']),
      ['its server.properties has node.id 1', 'it has node.id 1, as the node on h1 has'],
    ],
    ['a directory of another cluster', withDisk({ clusterId: 'other' }), ['/a/data belongs to cluster other, not c']],
    ['a directory of another node', withDisk({ nodeId: '9' }), ['/a/data belongs to node 9']],
    [
      'a directory without a format',
      withDisk({ clusterId: undefined, nodeId: undefined }),
      ['/a/data is not formatted'],
    ],
    ['a full disk', withDisk({ freeKib: GIB / 2 }), ['/a/data has 0.5 GiB of 100.0 GiB left']],
    ['a clock that is ahead', { clockAheadMs: 5_005 }, ['its clock is 5.0 s ahead']],
    ['a clock that is behind', { clockAheadMs: -3_000 }, ['its clock is 3.0 s behind']],
    ['too few files', { openFiles: 1024 }, ['it may open 1024 files']],
    ['a node that does not run', { pid: undefined }, ['it does not run']],
    ['a host without the program', { hasProgram: false }, ['there is no kts']],
    ['a node without its file', { properties: undefined }, ['there is no /a/server.properties']],
  ])('finds %s', (_, change, problems) => {
    expect(findings(change)).toEqual(problems.map((problem) => `h2: ${problem}`));
  });

  it('does not blame a clock for a slow connection', () => {
    expect(findings({ clockAheadMs: 1_500, clockErrorMs: 800 })).toEqual([]);
  });

  it('finds a port that one host cannot reach, and says whose firewall it is', () => {
    const [first, second] = nodes as [(typeof nodes)[0], (typeof nodes)[0]];
    const tried = [
      { from: first, to: second, address: 'h2:9092', isReached: false },
      { from: first, to: second, address: 'h2:9093', isReached: undefined },
      { from: second, to: first, address: 'h1:9092', isReached: true },
    ];
    expect(diagnose(healthy(), tried, 'c')).toEqual([
      {
        host: 'h1',
        nodeId: undefined,
        problem: 'it cannot connect to h2:9092 of node 2',
        remedy: 'open the port in the firewall of h2, or mend its address',
      },
    ]);
  });

  it('leaves out hosts that did not answer', () => {
    const all = healthy().map((facts) => ({ ...facts, unreached: 'timed out', pid: undefined }));
    expect(diagnose(all, [], 'c')).toEqual([]);
  });
});
