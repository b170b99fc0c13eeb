import { expect, test } from 'vitest';
import { systemProperties } from '../../../src/config/sources/java-options.ts';

test('reads system properties out of the options for a JVM', () => {
  const options = ' -Xmx1G -Djava.security.auth.login.config=/etc/kafka/jaas.conf\n-Da=b=c -Dflag -Dempty= ';
  expect(Object.fromEntries(systemProperties(options))).toEqual({
    'java.security.auth.login.config': '/etc/kafka/jaas.conf',
    a: 'b=c',
    flag: '',
    empty: '',
  });
  expect(systemProperties(undefined).size).toBe(0);
});
