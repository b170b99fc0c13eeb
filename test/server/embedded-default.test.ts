import { describe, expect, it } from 'vitest';
import { BrokerConfig } from '../../src/config/broker-config.ts';
import { startBroker } from '../../src/entry/broker.ts';
import { embeddedProperties } from '../../src/server/embedded-default.ts';
import { freePort } from '../support/free-port.ts';

const ADDRESS = { port: 9092, controllerPort: 9093, ipv6: true };

function config(overrides: Record<string, string>): BrokerConfig {
  return BrokerConfig.from(embeddedProperties('/data', ADDRESS, new Map(Object.entries(overrides))));
}

describe('a node without a config file', () => {
  it('listens on loopback, in both address families if available', () => {
    const properties = embeddedProperties('/data', ADDRESS);
    expect(properties.get('listeners')).toBe(
      'PLAINTEXT://127.0.0.1:9092,LOCAL6://[::1]:9092,CONTROLLER://127.0.0.1:9093',
    );
    expect(properties.get('advertised.listeners')).toBe('PLAINTEXT://localhost:9092,LOCAL6://localhost:9092');
  });

  it('accepts other listeners, advertises them unchanged and finds its controller among them', () => {
    const listeners = 'PLAINTEXT://127.0.0.1:19092,CONTROLLER://127.0.0.1:19093';
    const properties = embeddedProperties('/data', ADDRESS, new Map([['listeners', listeners]]));
    expect(properties.has('advertised.listeners')).toBe(false);
    expect(properties.get('controller.quorum.voters')).toBe('1@127.0.0.1:19093');
    expect(() => config({ listeners })).not.toThrow();
  });

  it('keeps explicit listener settings', () => {
    const listeners = 'PLAINTEXT://0.0.0.0:19092,CONTROLLER://127.0.0.1:19093';
    const logged = { 'advertised.listeners': 'PLAINTEXT://h:1', 'controller.quorum.voters': '1@c:2' };
    const properties = embeddedProperties('/data', ADDRESS, new Map(Object.entries({ listeners, ...logged })));
    expect(Object.fromEntries(properties)).toMatchObject({ listeners, ...logged });
  });
});

it.each([{}, { sasl: true }])('applies the SASL properties of its listener, given a port and %j', async (options) => {
  const port = await freePort();
  const properties = {
    'listener.security.protocol.map': 'PLAINTEXT:SASL_PLAINTEXT,CONTROLLER:PLAINTEXT',
    'sasl.enabled.mechanisms': 'PLAIN',
    'sasl.mechanism.inter.broker.protocol': 'PLAIN',
    'listener.name.plaintext.plain.sasl.jaas.config':
      'org.apache.kafka.common.security.plain.PlainLoginModule required username="a" password="b" user_a="b";',
  };
  await using broker = await startBroker({ ...options, properties, port });
  expect(broker.bootstrapServers).toContain(`:${port}`);
});
