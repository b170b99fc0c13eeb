/** A broker in this process that advertises a name which does not resolve here, as one in a container does. */
import { type BrokerOptions, startBroker } from '../../src/entry/broker.ts';
import { certificatePath, PASSWORD } from './certificates/certificates.ts';
import { freePortsInARow } from './free-port.ts';

export const TRUST = { 'ssl.truststore.type': 'PEM', 'ssl.truststore.location': certificatePath('authority.pem') };

/** The certificate is valid for localhost and 127.0.0.1. */
export const KEY_STORE = {
  'ssl.keystore.type': 'PKCS12',
  'ssl.keystore.location': certificatePath('openssl3.p12'),
  'ssl.keystore.password': PASSWORD,
};

const PLAIN_MODULE = 'org.apache.kafka.common.security.plain.PlainLoginModule required';

export function plainLogin(password = 'secret'): Record<string, string> {
  return { 'sasl.mechanism': 'PLAIN', 'sasl.jaas.config': `${PLAIN_MODULE} username="alice" password="${password}";` };
}

export function asProperties(properties: Readonly<Record<string, string>>): string[] {
  return Object.entries(properties).flatMap(([key, value]) => ['--command-property', `${key}=${value}`]);
}

/** `address` works from here, and `advertised` does not. `inside` is a plaintext listener that advertises its own address. */
export async function startHiddenBroker(
  { host = 'kafka.invalid', protocol = 'PLAINTEXT' } = {},
  options: BrokerOptions = {},
) {
  const port = await freePortsInARow(3);
  const broker = await startBroker({
    ...options,
    properties: {
      listeners: `INSIDE://127.0.0.1:${port + 1},OUTSIDE://127.0.0.1:${port},CONTROLLER://127.0.0.1:${port + 2}`,
      'advertised.listeners': `INSIDE://127.0.0.1:${port + 1},OUTSIDE://${host}:${port}`,
      'listener.security.protocol.map': `INSIDE:PLAINTEXT,OUTSIDE:${protocol},CONTROLLER:PLAINTEXT`,
      'inter.broker.listener.name': 'INSIDE',
      ...(protocol.endsWith('SSL') && KEY_STORE),
      ...(protocol.startsWith('SASL') && {
        'sasl.enabled.mechanisms': 'PLAIN',
        'listener.name.outside.plain.sasl.jaas.config': `${PLAIN_MODULE} user_alice="secret";`,
      }),
      ...options.properties,
    },
  });
  return { broker, port, address: `127.0.0.1:${port}`, advertised: `${host}:${port}`, inside: `127.0.0.1:${port + 1}` };
}

export type HiddenBroker = Awaited<ReturnType<typeof startHiddenBroker>>;
