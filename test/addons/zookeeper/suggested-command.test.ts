/** The current command that is suggested for a command with --zookeeper. */
import { describe, expect, it } from 'vitest';
import { hasZookeeper, withoutZookeeper } from '../../../src/addons/zookeeper/zookeeper-option.ts';

describe('--zookeeper', () => {
  it.each([
    [['--zookeeper', 'zk1:2181,zk2:2181/kafka', '--list'], 'kts topics --list --bootstrap-server zk1:9092,zk2:9092'],
    [['--create', '--topic', 'a b', '--zookeeper=zk'], "kts topics --create --topic 'a b' --bootstrap-server zk:9092"],
    [['--zookeeper', 'zk', '--bootstrap-server', 'h:1', '--list'], 'kts topics --bootstrap-server h:1 --list'],
    [
      ['--zookeeper', 'zk', '--alter', '--add-config', 'a=1,SCRAM-SHA-256=[iterations=8192,password=hush]'],
      "kts topics --alter --add-config 'a=1,SCRAM-SHA-256=[hidden]' --bootstrap-server zk:9092",
    ],
  ])('%j', (argv, today) => {
    expect(withoutZookeeper('kts topics', argv)).toBe(today);
  });
});

describe('the ZooKeeper-era authorizer options', () => {
  const old = ['--authorizer', 'kafka.security.auth.SimpleAclAuthorizer', '--list'];

  it('name a ZooKeeper through --authorizer-properties', () => {
    const words = [...old, '--authorizer-properties', 'zookeeper.connect=zk:2181/kafka'];
    expect(hasZookeeper(words)).toBe(true);
    expect(hasZookeeper(['--authorizer-properties=zookeeper.connect=zk'])).toBe(true);
    expect(hasZookeeper([...old, '--authorizer-properties', 'a=b'])).toBe(false);
    expect(withoutZookeeper('kts acls', words)).toBe('kts acls --list --bootstrap-server zk:9092');
  });
});
