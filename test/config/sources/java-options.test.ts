import { expect, test } from 'vitest';
import {
  ignoredJavaOptions,
  nodeSystemProperties,
  systemProperties,
} from '../../../src/config/sources/java-options.ts';

test('parses the system properties in JVM options', () => {
  const options = ' -Xmx1G -Djava.security.auth.login.config=/etc/kafka/jaas.conf\n-Da=b=c -Dflag -Dempty= ';
  expect(Object.fromEntries(systemProperties(options))).toEqual({
    'java.security.auth.login.config': '/etc/kafka/jaas.conf',
    a: 'b=c',
    flag: '',
    empty: '',
  });
  expect(systemProperties(undefined).size).toBe(0);
});

test("takes a node's system properties from every variable that Kafka's scripts pass to the JVM", () => {
  const env = { KAFKA_HEAP_OPTS: '-Da=1 -Db=1', KAFKA_OPTS: '-Db=2', EXTRA_ARGS: '-Dc=3' };
  const others = { JDK_JAVA_OPTIONS: '-Da=1', _JAVA_OPTIONS: '-Db=2', SERVER_JVMFLAGS: '-Dzookeeper.c=3 -Dd=4' };
  expect(Object.fromEntries(nodeSystemProperties(others))).toEqual({ a: '1', b: '2', 'zookeeper.c': '3' });
  expect(Object.fromEntries(nodeSystemProperties(env))).toEqual({ a: '1', b: '2', c: '3' });
});

test('names the kts equivalent of each ignored option, without its value', () => {
  const options = [
    '-javaagent:/opt/jmx_prometheus_javaagent.jar=7071:rules.yml',
    '-Djava.security.auth.login.config=jaas.conf -Dadmin.password=hunter2 -Dother=hunter2 -XX:+UseG1GC',
  ];
  const env = { KAFKA_OPTS: options.join(' '), KAFKA_HEAP_OPTS: '-Xmx1G', JMX_PORT: '9999' };
  expect(ignoredJavaOptions(env, `password="$\{admin.password}"`)).toEqual([
    expect.stringMatching(/^ignoring -Xmx1G in KAFKA_HEAP_OPTS: .*--max-old-space-size/),
    expect.stringMatching(/^ignoring -javaagent:\S+jar in KAFKA_OPTS: kts has no JMX; set kts.metrics.port/),
    'ignoring -Dother -XX:+UseG1GC in KAFKA_OPTS: kts does not run on a JVM',
    expect.stringMatching(/^ignoring JMX_PORT: /),
  ]);
});
