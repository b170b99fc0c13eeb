/**
 * TLS and SASL as librdkafka's clients (Python, Go, Node, kcat) name them. They are taken for Kafka's own keys, so that a
 * configuration that works there works here.
 */
import type { Properties } from '../config-values.ts';

/** The login modules by mechanism: librdkafka has no JAAS text. */
const PLAIN = 'org.apache.kafka.common.security.plain.PlainLoginModule';
const SCRAM = 'org.apache.kafka.common.security.scram.ScramLoginModule';

const FOREIGN = /^(?:sasl\.(?:mechanisms|username|password)|ssl\.(?:ca|certificate|key)\.(?:location|pem))$/;

const HOST_CHECK = 'ssl.endpoint.identification.algorithm';

const quoted = (text: string): string => `"${text.replace(/["\\]/g, '\\$&')}"`;

/** The same map when there is nothing to take over. Kafka's own keys count first. */
export function withLibrdkafkaKeys(given: Properties, readFile: (path: string) => string): Properties {
  // No host names are checked; Java leaves the value empty for that.
  const isUnchecked = given.get(HOST_CHECK) === 'none';
  if (!isUnchecked && ![...given.keys()].some((name) => FOREIGN.test(name))) return given;
  const keys = new Map([...given].filter(([name]) => !FOREIGN.test(name)));
  if (isUnchecked) keys.set(HOST_CHECK, '');
  const set = (name: string, value: string | undefined): void => {
    if (value !== undefined && !keys.has(name)) keys.set(name, value);
  };
  const pem = (name: string): string | undefined => {
    const path = given.get(`ssl.${name}.location`);
    return given.get(`ssl.${name}.pem`) ?? (path === undefined ? undefined : readFile(path));
  };
  set('sasl.mechanism', given.get('sasl.mechanisms'));
  const [username, password] = [given.get('sasl.username'), given.get('sasl.password')];
  if (username !== undefined && password !== undefined) {
    const module = keys.get('sasl.mechanism') === 'PLAIN' ? PLAIN : SCRAM;
    set('sasl.jaas.config', `${module} required username=${quoted(username)} password=${quoted(password)};`);
  }
  const [ca, certificate, key] = [pem('ca'), pem('certificate'), pem('key')];
  if (ca !== undefined) set('ssl.truststore.type', 'PEM');
  set('ssl.truststore.certificates', ca);
  if (certificate !== undefined) set('ssl.keystore.type', 'PEM');
  set('ssl.keystore.certificate.chain', certificate);
  set('ssl.keystore.key', key);
  return keys;
}
