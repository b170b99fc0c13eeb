import { describe, expect, it } from 'vitest';
import { BrokerConfig } from '../../src/config/broker-config.ts';
import { clientListener } from '../../src/server/client-listener.ts';

function chosen(listeners: string, advertised: string, between = 'INNER', roles = 'broker,controller') {
  const config = BrokerConfig.from(
    new Map([
      ['process.roles', roles],
      ['node.id', '1'],
      ['controller.quorum.voters', '1@localhost:1'],
      ['controller.listener.names', 'CONTROLLER'],
      ['listener.security.protocol.map', 'CONTROLLER:PLAINTEXT,INNER:PLAINTEXT,OUTER:PLAINTEXT,PLAINTEXT:PLAINTEXT'],
      ['listeners', listeners],
      ...(advertised === '' ? [] : ([['advertised.listeners', advertised]] as const)),
      ...(roles === 'controller' ? [] : ([['inter.broker.listener.name', between]] as const)),
    ]),
  );
  const bound = config.listeners.map(({ listener: name, host, port }) => ({ name, host, port }));
  return clientListener(config, bound)?.port;
}

describe('the listener for local clients', () => {
  it('is never the controller listener, and preferably not the inter-broker one', () => {
    const listeners = 'CONTROLLER://localhost:1,INNER://localhost:2,OUTER://localhost:3';
    expect(chosen(listeners, 'INNER://localhost:2,OUTER://localhost:3')).toBe(3);
  });

  it('is the one advertised with a local address', () => {
    const listeners = 'CONTROLLER://:1,PLAINTEXT://:2,OUTER://:3';
    expect(chosen(listeners, 'PLAINTEXT://queue:2,OUTER://localhost:3', 'PLAINTEXT')).toBe(3);
  });

  it('is absent without the broker role', () => {
    expect(chosen('CONTROLLER://:1', '', '', 'controller')).toBeUndefined();
  });
});
