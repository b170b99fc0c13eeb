import { describe, expect, it } from 'vitest';
import { checkAccessSettings } from '../../../../src/addons/zookeeper/config/access-settings.ts';
import { zooProperties } from '../../../../src/addons/zookeeper/config/zoo-environment.ts';

describe("the variables of ZooKeeper's images", () => {
  it.each([
    [{ ZOOKEEPER_SERVERS: 'a:1:2;127.0.0.2:1:2' }, { 'server.1': 'a:1:2', 'server.2': '127.0.0.2:1:2' }],
    [{ ZOO_SERVERS: 'server.3=a:1:2;2181 server.4=b:1:2' }, { 'server.3': 'a:1:2;2181', 'server.4': 'b:1:2' }],
    [{ ZOO_SERVERS: 'a:1:2::5,b:1:2::6' }, { 'server.5': 'a:1:2', 'server.6': 'b:1:2' }],
    [{ ZOO_PORT_NUMBER: '2182', ZOO_TLS_QUORUM_ENABLE: 'no' }, { clientPort: '2182' }],
  ])('become a zoo.cfg: %j', (env, expected) => {
    expect(Object.fromEntries(zooProperties(env, []))).toEqual({ ...expected, dataDir: '/var/lib/kts' });
  });

  it('put the data on the innermost data volume', () => {
    const mounts = ['/var/lib/zookeeper/data', '/var/lib/zookeeper/log', '/var/lib/zookeeper'];
    expect(zooProperties({}, mounts).get('dataDir')).toBe('/var/lib/zookeeper/data');
  });

  it.each([
    { ZOO_TLS_CLIENT_ENABLE: 'yes' },
    { ZOOKEEPER_SECURE_CLIENT_PORT: '2182' },
    { ZOO_CFG_EXTRA: 'a=b sslQuorum=true' },
  ])('stop the start if they restrict access: %j', (env) => {
    expect(() => checkAccessSettings(zooProperties(env, []))).toThrow('cannot be enforced');
  });
});
