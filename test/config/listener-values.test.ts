/** Tests that outgoing connections and SASL read the same values as the listeners. */
import { expect, it } from 'vitest';
import { ListenerValues } from '../../src/config/listener-values.ts';

it('trims the trailing whitespace that a properties file keeps', () => {
  const values = new ListenerValues(
    new Map([
      ['ssl.keystore.password', 'secret '],
      ['listener.name.inside.ssl.truststore.location', '/trust.p12\t'],
      ['listener.name.inside.plain.sasl.server.callback.handler.class', 'a.B '],
      ['sasl.oauthbearer.assertion.claim.jti.include', 'TRUE'],
    ]),
    'INSIDE',
  );
  expect(values.text('ssl.keystore.password')).toBe('secret');
  expect(values.text('ssl.truststore.location')).toBe('/trust.p12');
  expect(values.ofMechanism('PLAIN', 'sasl.server.callback.handler.class')).toBe('a.B');
  expect(values.text('sasl.oauthbearer.assertion.claim.jti.include')).toBe('true');
  expect(values.text('ssl.key.password')).toBeNull();
});
