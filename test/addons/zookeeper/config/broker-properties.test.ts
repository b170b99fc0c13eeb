import { describe, expect, it } from 'vitest';
import { parseZookeeperConnect } from '../../../../src/addons/zookeeper/addresses.ts';
import {
  brokenId,
  brokerFromZookeeper,
  givenId,
  isZookeeperConfig,
  standaloneFromZookeeper,
} from '../../../../src/addons/zookeeper/config/broker-properties.ts';
import { tidyOldProperties } from '../../../../src/addons/zookeeper/config/copied-properties.ts';
import { BrokerConfig } from '../../../../src/config/broker-config.ts';
import { parseProperties } from '../../../../src/config/sources/properties.ts';

const given = (text: string) => parseProperties(`zookeeper.connect=zk:2181\n${text}`);

function convert(text: string) {
  const id = givenId(given(text)) ?? '1001';
  const { properties, note } = standaloneFromZookeeper(given(text), id, { host: '127.0.0.1', port: 2181 });
  return { properties, note, config: BrokerConfig.from(properties) };
}

describe('a ZooKeeper-era server.properties', () => {
  it('is recognized by zookeeper.connect without process.roles', () => {
    expect(isZookeeperConfig(parseProperties('zookeeper.connect=zk:2181'))).toBe(true);
    expect(isZookeeperConfig(parseProperties('zookeeper.connect=zk:2181\nprocess.roles=broker'))).toBe(false);
    expect(isZookeeperConfig(parseProperties('broker.id=1'))).toBe(false);
    expect(isZookeeperConfig(parseProperties('\ufeffzookeper.connect=zk:2181'))).toBe(true);
  });

  it("becomes a combined node with the broker's id and a controller at ZooKeeper's address", () => {
    const { config, note } = convert('broker.id=4\nlisteners=PLAINTEXT://:9092\nnum.partitions=7');
    expect(config.nodeId).toBe(4);
    expect([...config.processRoles]).toEqual(['broker', 'controller']);
    expect(config.brokerListeners).toMatchObject([{ listener: 'PLAINTEXT', host: '', port: 9092 }]);
    expect(config.controllerListeners).toMatchObject([{ listener: 'ZOOKEEPER', host: '127.0.0.1', port: 2181 }]);
    expect(config.numPartitions).toBe(7);
    expect(config['offsets.topic.replication.factor']).toBe(1);
    expect(note).toContain('node.id=4 from broker.id');
    expect(note).not.toContain('\n');
  });

  it('keeps its explicit settings', () => {
    const { config } = convert('broker.id=0\noffsets.topic.replication.factor=3');
    expect(config['offsets.topic.replication.factor']).toBe(3);
  });

  it.each([
    ['none, when the broker was to find one', 'broker.id=-1', null],
    ['none without a word of it', '', null],
    ['none where there is no number', 'broker.id=zero', null],
    ['node.id where both are there', 'node.id=3\nbroker.id=3', '3'],
  ])('determines the node id: %s', (_, text, id) => {
    expect(givenId(given(text))).toBe(id);
    expect(brokenId(given(text))).toBe(text.includes('zero') ? text : undefined);
  });

  it('becomes only a broker if controllers exist', () => {
    const controllers = [
      { host: 'zk1', port: 2181 },
      { host: 'zk2', port: 2182 },
    ];
    const { properties, note } = brokerFromZookeeper(given('broker.id=2'), '2', controllers);
    const config = BrokerConfig.from(properties);
    expect([...config.processRoles]).toEqual(['broker']);
    expect(properties.get('controller.quorum.bootstrap.servers')).toBe('zk1:2181,zk2:2182');
    expect(config.controllerListenerNames).toEqual(['ZOOKEEPER']);
    expect(config['offsets.topic.replication.factor']).toBe(3);
    expect(note).toContain('node.id=2 from broker.id, using the controllers at zk1:2181,zk2:2182');
  });

  it('is rejected if it has two different ids', () => {
    expect(() => convert('node.id=3\nbroker.id=4')).toThrow('same value');
  });

  it('may use the legacy keys for a single listener', () => {
    const { config } = convert('port=9093\nhost.name=a\nadvertised.host.name=b');
    expect(config.brokerListeners).toMatchObject([{ host: 'a', port: 9093 }]);
    expect(config.advertisedListeners).toMatchObject([{ host: 'b', port: 9093 }]);
    expect(convert('').config.brokerListeners).toMatchObject([{ host: '', port: 9092 }]);
  });

  it('may use custom listener names, including ZOOKEEPER', () => {
    const { config } = convert(
      'listeners=ZOOKEEPER://:9092,IN://:9094\nlistener.security.protocol.map=ZOOKEEPER:PLAINTEXT,IN:PLAINTEXT\n' +
        'inter.broker.listener.name=IN',
    );
    expect(config.brokerListeners.map(({ listener }) => listener)).toEqual(['ZOOKEEPER', 'IN']);
    expect(config.controllerListeners.map(({ listener }) => listener)).toEqual(['KRAFT_ZOOKEEPER']);
  });

  it('drops the keys that only ZooKeeper used', () => {
    const { properties } = convert('zookeeper.session.timeout.ms=1\ninter.broker.protocol.version=2.8');
    expect([...properties.keys()].filter((key) => /zookeeper|protocol\.version/.test(key))).toEqual([]);
  });
});

describe('zookeeper.connect', () => {
  it.each([
    ['localhost:2181', [{ host: 'localhost', port: 2181 }], ''],
    [
      'zk1, zk2:2182/kafka/a',
      [
        { host: 'zk1', port: 2181 },
        { host: 'zk2', port: 2182 },
      ],
      '/kafka/a',
    ],
    ['[::1]:2181', [{ host: '::1', port: 2181 }], ''],
    [' , ', [], ''],
  ])('%j', (text, servers, chroot) => {
    expect(parseZookeeperConnect(text)).toEqual({ servers, chroot });
  });
});

describe('properties pasted from tutorials', () => {
  const tidy = (text: string) => tidyOldProperties(parseProperties(Buffer.from(text)));

  it.each([
    ['num.io.threads=8\uff1a', 'num.io.threads', '8'],
    ['num.io.threads=\uff18', 'num.io.threads', '8'],
    ['num.network.threads=4,', 'num.network.threads', '4'],
    ['log.dirs=/tmp/\uff4b', 'log.dirs', '/tmp/k'],
    ['broker.id=0  # of this host', 'broker.id', '0'],
    ['num.partitions=\u201c3\u201d', 'num.partitions', '3'],
    ['delete.topic.enable=true ;', 'delete.topic.enable', 'true'],
    ['log.dirs=/a,/b ,', 'log.dirs', '/a,/b'],
    ['zookeeper.connect=a\uff1a1\uff0cb:2', 'zookeeper.connect', 'a:1,b:2'],
  ])('%s', (text, key, value) => {
    const { properties, warnings } = tidy(text);
    expect(properties.get(key)).toBe(value);
    expect(warnings).toEqual([`${text} is read as ${key}=${value}`]);
  });

  it('stay unchanged if they are valid', () => {
    const { properties, warnings } = tidy(
      'log.dirs=/daten/\u00e4,/b\nlisteners=PLAINTEXT://:9092 \nsasl.jaas.config=x required;\n',
    );
    expect(properties.get('listeners')).toBe('PLAINTEXT://:9092');
    expect(properties.get('sasl.jaas.config')).toBe('x required;');
    // The value is decoded as UTF-8, not as Latin-1.
    expect(properties.get('log.dirs')).toBe('/daten/\u00e4,/b');
    expect(warnings).toEqual([]);
  });

  it('may start with a byte order mark and have full-width characters in keys', () => {
    const { properties } = tidy('\ufeffbroker.id=7\nnum\uff0epartitions\uff1d3\n\uff03 a comment\n');
    expect([...properties]).toEqual([
      ['broker.id', '7'],
      ['num.partitions', '3'],
    ]);
  });

  it('may mistype zookeeper.connect', () => {
    const { properties, warnings } = tidy('zookeper.connect=zk:2181');
    expect(properties.get('zookeeper.connect')).toBe('zk:2181');
    expect(warnings).toEqual(['unknown configuration zookeper.connect is read as zookeeper.connect']);
  });
});
