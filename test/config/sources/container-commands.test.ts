import { describe, expect, it } from 'vitest';
import { hasCommands, withCommandValues } from '../../../src/config/sources/container-commands.ts';

const run = (name: string, command: string) => `${name.toLowerCase()} of ${command}\n`;

describe("wurstmeister's command variables", () => {
  it('set the broker id, rack and host name', () => {
    const env = { BROKER_ID_COMMAND: 'a', RACK_COMMAND: 'b', HOSTNAME_COMMAND: 'c', KAFKA_ZOOKEEPER_CONNECT: 'zk' };
    expect(hasCommands(env)).toBe(true);
    expect(withCommandValues(env, run)).toEqual({
      ...env,
      KAFKA_BROKER_ID: 'broker_id_command of a',
      KAFKA_BROKER_RACK: 'rack_command of b',
      KAFKA_ADVERTISED_HOST_NAME: 'hostname_command of c',
    });
  });

  it('are substituted into other variables, and run only once', () => {
    let count = 0;
    const env = {
      HOSTNAME_COMMAND: 'c',
      PORT_COMMAND: 'p',
      KAFKA_ADVERTISED_LISTENERS: 'A://_{HOSTNAME_COMMAND}:1,B://_{HOSTNAME_COMMAND}:_{PORT_COMMAND}',
    };
    const { KAFKA_ADVERTISED_LISTENERS: advertised } = withCommandValues(env, (name) => {
      count++;
      return name === 'PORT_COMMAND' ? '2' : 'host$&';
    });
    expect(advertised).toBe('A://host$&:1,B://host$&:2');
    expect(count).toBe(2);
  });

  it('are not run if the value is set or no node is configured', () => {
    const env = { BROKER_ID_COMMAND: 'a', KAFKA_BROKER_ID: '3' };
    expect(withCommandValues(env, () => expect.unreachable())).toEqual(env);
    expect(hasCommands({ HOSTNAME_COMMAND: 'c' })).toBe(false);
  });
});
