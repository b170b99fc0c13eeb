import { describe, expect, it } from 'vitest';
import { fromZooConfig, readZooConfig } from '../../../../src/addons/zookeeper/config/zoo-config.ts';
import { BrokerConfig } from '../../../../src/config/broker-config.ts';
import { parseProperties } from '../../../../src/config/sources/properties.ts';

const THREE = 'server.1=h1:2888:3888\nserver.2=h2:2889:3889\nserver.3=0.0.0.0:2890:3890\n';

function member(text: string, myid: string | null) {
  const zoo = parseProperties(`dataDir=/zk\nclientPort=2182\n${text}`);
  const node = fromZooConfig(zoo, { path: 'zoo.cfg', myid, hostname: 'me' });
  return { ...node, config: BrokerConfig.from(node.properties) };
}

describe('a zoo.cfg', () => {
  it('for a standalone server becomes a quorum of one on the client port', () => {
    const { config, ensemble, note } = member('', null);
    expect([...config.processRoles]).toEqual(['controller']);
    expect(config.nodeId).toBe(3001);
    expect(config.quorumVoters).toEqual([{ nodeId: 3001, host: '127.0.0.1', port: 2182 }]);
    expect(config.controllerListeners).toMatchObject([{ listener: 'ZOOKEEPER', host: '', port: 2182 }]);
    expect(config.logDirs).toEqual(['/zk/kraft']);
    expect(ensemble).toBeNull();
    expect(note).not.toContain('\n');
  });

  it('for an ensemble becomes a quorum member with a peer listener and a client listener', () => {
    const { config, ensemble } = member(THREE, '2\n');
    expect(config.nodeId).toBe(3002);
    expect(config.quorumVoters).toEqual([
      { nodeId: 3001, host: 'h1', port: 2888 },
      { nodeId: 3002, host: 'h2', port: 2889 },
      { nodeId: 3003, host: 'me', port: 2890 },
    ]);
    expect(config.controllerListeners).toMatchObject([
      { listener: 'CONTROLLER', host: 'h2', port: 2889 },
      { listener: 'ZOOKEEPER', host: '', port: 2182 },
    ]);
    expect(ensemble).toBe(member(THREE.replace('0.0.0.0', 'h3'), '1').ensemble);
  });

  it('may use a wildcard address for the member itself', () => {
    const { config } = member(THREE, '3');
    expect(config.controllerListeners[0]).toMatchObject({ host: '', port: 2890 });
  });

  it('may set the client port in a server line, and makes observers voters', () => {
    const { config } = member('server.1=h1:2888:3888:observer;2199\nserver.2=h2', '1');
    expect(config.quorumVoters).toMatchObject([
      { nodeId: 3001, host: 'h1', port: 2888 },
      { nodeId: 3002, host: 'h2', port: 2888 },
    ]);
    expect(config.controllerListeners[1]).toMatchObject({ port: 2199 });
  });

  it('with one server line is standalone', () => {
    const { config, ensemble, clientHost } = member('server.7=h1:2888:3888;127.0.0.2:2199', '7');
    expect(config.controllerListeners).toMatchObject([{ listener: 'ZOOKEEPER', host: '127.0.0.2', port: 2199 }]);
    expect(config.quorumVoters).toMatchObject([{ host: '127.0.0.2', port: 2199 }]);
    expect([ensemble, clientHost]).toEqual([null, '127.0.0.2']);
  });

  it('may contain extra whitespace and leading zeros', () => {
    const { config } = member('server.1 = h1 : 2888 : 3888\nserver.2= h2:2889:3889 ; 0.0.0.0:2199 ', ' 02\r\n');
    expect(config.quorumVoters).toMatchObject([{ host: 'h1' }, { host: 'h2', port: 2889 }]);
    expect(config.controllerListeners[1]).toMatchObject({ host: '', port: 2199 });
  });

  it('may keep its server lines in a separate file', () => {
    const texts: Record<string, string> = {
      '/conf/zoo.cfg': 'dataDir=/zk\r\ndynamicConfigFile=/conf/dynamic\r\n',
      '/conf/dynamic': THREE.replace('3889', '3889;2299  # of the second'),
      '/zk/myid': '2\n',
    };
    const files = {
      listSync: () => [],
      statSync: (path: string) => (path in texts ? ({} as never) : null),
      readFileSync: (path: string) => Buffer.from(texts[path] as string),
    };
    const read = () => readZooConfig({ path: '/conf/zoo.cfg', hostname: 'me' }, files);
    const { clientPort, properties, warnings } = read();
    expect(clientPort).toBe(2299);
    expect(properties.get('controller.quorum.voters')).toBe('3001@h1:2888,3002@h2:2889,3003@me:2890');
    expect(warnings).toEqual(['server.2=h2:2889:3889;2299  # of the second is read as server.2=h2:2889:3889;2299']);
    delete texts['/conf/dynamic'];
    expect(read).toThrow('file not found: /conf/dynamic (the dynamicConfigFile of /conf/zoo.cfg)');
  });

  it.each([
    [THREE, null, '/zk/myid file is missing'],
    [THREE, ' \n', '/zk/myid is empty.'],
    [THREE, 'one', "/zk/myid says 'one'"],
    ['server.1=h:2888:3888;x', '1', 'is not a valid server line'],
    [THREE, '7', "/zk/myid says '7', and zoo.cfg has no line server.7"],
    ['server.1=:', '1', 'zoo.cfg: server.1=: is not a valid server line'],
    ['clientPort=x', null, 'clientPort=x is not a port'],
  ])('%j with myid %j: %s', (text, myid, message) => {
    expect(() => member(text, myid)).toThrow(message);
  });

  it('without dataDir is rejected', () => {
    const context = { path: 'zoo.cfg', myid: null, hostname: 'me' };
    expect(() => fromZooConfig(new Map(), context)).toThrow('zoo.cfg does not set dataDir');
  });
});
