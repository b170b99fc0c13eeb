/** Parsing, validating and writing the inventory. */
import { describe, expect, it } from 'vitest';
import { shellQuoted, shellWords } from '../../../../src/base/shell-words.ts';
import { fleetText, parseFleet } from '../../../../src/commands/cluster/fleet/inventory.ts';
import { fleetProperties, plannedText, quorumOf } from '../../../../src/commands/cluster/fleet/plan-fleet.ts';

const ID = 'Zx1fGfVTQbWnX9r8aUuKgA';
const REQUEST = {
  roles: undefined,
  port: 9092,
  directory: '/srv/kafka',
  user: undefined,
  ssh: undefined,
  run: undefined,
};

function planned(...hosts: readonly string[]) {
  return parseFleet(plannedText({ ...REQUEST, hosts }, ID), 'planned');
}

describe('the inventory', () => {
  it('applies shared settings to every node that does not override them', () => {
    const { nodes, clusterId } = parseFleet(
      `# two nodes
cluster-id=${ID}
user=kafka
ssh=-p 2222 -i "/my keys/kafka"
node id=1 host=h1 dir=/srv/kafka
node id=7 host=h2 user=me roles=broker port=9192 config=/etc/kafka/server.properties ssh="-p 22" address=10.0.0.2
`,
      'a.conf',
    );
    expect(clusterId).toBe(ID);
    expect(nodes).toMatchObject([
      {
        id: 1,
        roles: 'both',
        user: 'kafka',
        ssh: ['-p', '2222', '-i', '/my keys/kafka'],
        file: '/srv/kafka/server.properties',
        brokerAddress: 'h1:9092',
        controllerAddress: 'h1:9093',
      },
      {
        id: 7,
        roles: 'broker',
        user: 'me',
        ssh: ['-p', '22'],
        home: '/etc/kafka',
        logs: '/etc/kafka/logs',
        brokerAddress: '10.0.0.2:9192',
        controllerAddress: undefined,
      },
    ]);
  });

  it('parses its own output', () => {
    const text = `cluster-id=${ID}
client=/etc/kafka/client.properties
run=/opt/kafka
node id=1 host=h1 dir=/a user=x ssh='-i "my key"'
node id=2 host=::1 dir=/b roles=controller controller-port=19093 logs=/var/log/kafka
node id=3 host=h3 dir=/c roles=broker config=/etc/k.properties address=h3.example "path=/opt/node 24/bin"
`;
    const fleet = parseFleet(text, 'a.conf');
    expect(parseFleet(fleetText(fleet), 'b.conf')).toEqual(fleet);
  });

  it.each([
    ['node id=1 host=h1 dir=/a prot=1', "line 1: unknown setting 'prot'", 'did you mean port?'],
    ['\nnode id=1 host=h1', 'line 2: the node has no dir', 'for example dir=/srv/kafka'],
    ['node host=h1 dir=/a', 'the node has no id', 'for example id=1'],
    ['node id=one host=h1 dir=/a', "invalid node id 'one'", undefined],
    ['node id=1 host=-oProxyCommand=x dir=/a', "invalid host name '-oProxyCommand=x'", undefined],
    ['node id=1 host=h1 user=-x dir=/a', "invalid user name '-x'", undefined],
    ['node id=1 host=h1 dir=/a port=70000', "invalid port '70000'", 'use a port from 1 to 65535'],
    ['node id=1 host=h1 dir=/a roles=boss', "invalid roles 'boss'", 'use broker, controller or broker,controller'],
    ['h1 h2 h3', "expected key=value, found 'h1 h2 h3'", expect.any(String)],
    ['node id=1 host=h1 dir=/a\nnode id=1 host=h2 dir=/a', 'two nodes have the id 1', 'give each node a unique id'],
    ['node id=1 host=h1 dir=/a\nnode id=2 host=h1 dir=/a', 'two nodes use h1:/a/server.properties', expect.any(String)],
    ['', 'no nodes are defined', expect.any(String)],
  ])('rejects %j', (text, message, hint) => {
    let thrown: unknown;
    try {
      parseFleet(text, 'a.conf');
    } catch (error) {
      thrown = error;
    }
    expect(thrown).toMatchObject({ message: expect.stringContaining(message), hint, exitCode: 2 });
  });
});

describe('a planned cluster', () => {
  it.each([
    [1, ['both']],
    [2, ['both', 'broker']],
    [3, ['both', 'both', 'both']],
    [5, ['both', 'both', 'both', 'broker', 'broker']],
  ])('has an odd number of controllers on %d hosts', (count, roles) => {
    const hosts = Array.from({ length: count }, (_, at) => `h${at + 1}`);
    expect(planned(...hosts).nodes.map((node) => node.roles)).toEqual(roles);
  });

  it('gives nodes on the same host different ports, and accepts user names', () => {
    expect(planned('me@corp.example@h1').nodes[0]).toMatchObject({ host: 'h1', user: 'me@corp.example' });
    expect(planned('kafka@h1', 'h1', 'h2').nodes).toMatchObject([
      { host: 'h1', user: 'kafka', brokerAddress: 'h1:9092', controllerAddress: 'h1:9093' },
      { host: 'h1', user: undefined, brokerAddress: 'h1:9102', controllerAddress: 'h1:9103' },
      { host: 'h2', brokerAddress: 'h2:9092' },
    ]);
  });

  it('rejects a role list whose length differs from the host list', () => {
    expect(() => plannedText({ ...REQUEST, hosts: ['h1', 'h2'], roles: ['both'] }, ID)).toThrow('2 hosts and 1 roles');
  });

  it('listens on all interfaces and advertises its host', () => {
    const { nodes } = planned('h1', 'h2', 'h3', 'h4');
    const properties = fleetProperties(nodes[0] as (typeof nodes)[0], nodes, new Map([['num.partitions', '6']]));
    expect(Object.fromEntries(properties)).toMatchObject({
      'node.id': '1',
      listeners: 'PLAINTEXT://:9092,CONTROLLER://:9093',
      'advertised.listeners': 'PLAINTEXT://h1:9092,CONTROLLER://h1:9093',
      'controller.quorum.bootstrap.servers': 'h1:9093,h2:9093,h3:9093',
      'log.dirs': '/srv/kafka/node-1/data',
      'num.partitions': '6',
    });
  });

  it('always has the same initial controllers', () => {
    const quorum = quorumOf(planned('h1', 'h2', 'h3', 'h4'));
    expect(quorum).toMatch(/^1@h1:9093:[\w][\w-]{21},2@h2:9093:[\w][\w-]{21},3@h3:9093:[\w][\w-]{21}$/);
    expect(quorumOf(planned('h1', 'h2', 'h3', 'h4'))).toBe(quorum);
  });
});

describe('shell arguments', () => {
  it('are split with respect to quotes', () => {
    expect(shellWords(`a "b c" d'e f'g  ""`)).toEqual(['a', 'b c', 'de fg', '']);
  });

  it('are quoted if they contain special characters', () => {
    expect(['a', 'a b', "it's", '$HOME', '/a/b=c:1'].map(shellQuoted)).toEqual([
      'a',
      "'a b'",
      `'it'\\''s'`,
      "'$HOME'",
      '/a/b=c:1',
    ]);
  });
});
