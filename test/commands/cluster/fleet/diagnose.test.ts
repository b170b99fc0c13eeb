/** The findings of `kts cluster doctor`, with one fault at a time in an otherwise healthy cluster. */
import { describe, expect, it } from 'vitest';
import { diagnose } from '../../../../src/commands/cluster/fleet/diagnose.ts';
import type { DiskFacts, NodeFacts } from '../../../../src/commands/cluster/fleet/host-facts.ts';
import { parseFleet } from '../../../../src/commands/cluster/fleet/inventory.ts';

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

/** Returns the findings after changing the facts of the second node. */
function findings(change: Partial<NodeFacts>): string[] {
  const all = healthy().map((facts, at) => (at === 1 ? { ...facts, ...change } : facts));
  return diagnose(all, [], 'c').map(({ host, problem }) => `${host}: ${problem}`);
}

describe('diagnose', () => {
  it('finds nothing in a healthy cluster', () => {
    expect(findings({})).toEqual([]);
    // Trailing spaces are part of a property value, but a node ignores them.
    expect(findings(withProperties(['node.id', '2 ']))).toEqual([]);
  });

  it.each<[string, Partial<NodeFacts>, string[]]>([
    [
      'an advertised loopback address',
      withProperties(['advertised.listeners', 'PLAINTEXT://localhost:9092']),
      ['the advertised address localhost:9092 is not reachable from other hosts'],
    ],
    [
      'a duplicate node id',
      withProperties(['node.id', '1']),
      ['server.properties has node.id 1', 'node.id 1 is also used on h1'],
    ],
    ['a directory of another cluster', withDisk({ clusterId: 'other' }), ['/a/data belongs to cluster other, not c']],
    ['a directory of another node', withDisk({ nodeId: '9' }), ['/a/data belongs to node 9']],
    ['an unformatted directory', withDisk({ clusterId: undefined, nodeId: undefined }), ['/a/data is not formatted']],
    ['a full disk', withDisk({ freeKib: GIB / 2 }), ['/a/data has 512 MiB of 100 GiB free']],
    ['a clock that is ahead', { clockAheadMs: 5_005 }, ['the clock is 5.0 s ahead']],
    ['a clock that is behind', { clockAheadMs: -3_000 }, ['the clock is 3.0 s behind']],
    ['a low open file limit', { openFiles: 1024 }, ['the open file limit is 1024']],
    ['a stopped node', { pid: undefined }, ['not running']],
    ['a host without the program', { hasProgram: false }, ['kts was not found']],
    ['a missing properties file', { properties: undefined }, ['/a/server.properties does not exist']],
  ])('finds %s', (_, change, problems) => {
    expect(findings(change)).toEqual(problems.map((problem) => `h2: ${problem}`));
  });

  it('does not mistake a slow connection for clock skew', () => {
    expect(findings({ clockAheadMs: 1_500, clockErrorMs: 800 })).toEqual([]);
  });

  it('finds an unreachable port, and names the host whose firewall to check', () => {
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
        problem: 'cannot connect to node 2 at h2:9092',
        remedy: 'open the port in the firewall of h2, or correct the advertised address',
      },
    ]);
  });

  it('skips hosts that could not be queried', () => {
    const all = healthy().map((facts) => ({ ...facts, unreached: 'timed out', pid: undefined }));
    expect(diagnose(all, [], 'c')).toEqual([]);
  });
});
