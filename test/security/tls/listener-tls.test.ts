import { readFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { BrokerConfig } from '../../../src/config/broker-config.ts';
import { ListenerTls } from '../../../src/security/tls/listener-tls.ts';
import { NODE } from '../../config/node-properties.ts';
import { Recorder } from '../../network/server/server-harness.ts';
import { certificate, certificatePath, PASSWORD } from '../../support/certificates/certificates.ts';
import { ManualTime } from '../../support/manual-time.ts';

const store = (name: string): string => `${certificate(name).cert}${certificate(name).key}`;

/** A listener whose key store is a file in memory. */
function listener(
  more: Readonly<Record<string, string>> = {},
  {
    name = 'PLAINTEXT',
    hasSasl = false,
    files: others = {},
  }: { name?: string; hasSasl?: boolean; files?: Readonly<Record<string, string | Buffer>> } = {},
) {
  const time = new ManualTime();
  const logger = new Recorder();
  const contents = new Map<string, string | Buffer>([['node.pem', store('node')], ...Object.entries(others)]);
  const opened: string[] = [];
  const files = {
    readFileSync: (path: string): Buffer => {
      opened.push(path);
      return Buffer.from(contents.get(path) ?? '');
    },
    statSync: (path: string) => ({
      size: contents.get(path)?.length ?? 0,
      modifiedMs: 0,
      isDirectory: false,
    }),
  };
  const config = (altered: Readonly<Record<string, string>> = {}): BrokerConfig =>
    BrokerConfig.from(
      new Map([
        ...NODE,
        ...Object.entries({ 'ssl.keystore.type': 'PEM', 'ssl.keystore.location': 'node.pem', ...more, ...altered }),
      ]),
    );
  const tls = new ListenerTls(config(), { listener: name, hasSasl, files, clock: time, logger });
  return { tls, time, logger, contents, config, opened, files };
}

const certificateOf = (tls: ListenerTls): unknown => (tls.settings.cert as string[])[0];
const PREFIX = 'listener.name.plaintext.';

describe('ListenerTls', () => {
  it('reloads a replaced key store, and keeps the old one if the new one is corrupt or has another subject', () => {
    const { tls, time, logger, contents } = listener({ 'ssl.allow.san.changes': 'true' });
    const renewed = `${store('node')}\n`;
    for (const [content, line] of [
      [renewed, /^INFO Listener PLAINTEXT has new certificates: its files have changed$/],
      [`${certificate('node').cert}${certificate('client').key}`, /^ERROR Listener PLAINTEXT keeps.*does not match/],
      ['-----BEGIN', /^ERROR Listener PLAINTEXT keeps its certificates.*No matching PRIVATE KEY entries/],
      [store('elsewhere'), /^ERROR .*DistinguishedName does not match: existing=CN=node,O=Example, new=CN=elsewhere$/],
    ] as const) {
      contents.set('node.pem', content);
      const before = tls.settings;
      time.advance(1000);
      expect(tls.settings === before).toBe(content !== renewed);
      time.advance(1000);
      expect(certificateOf(tls)).toBe(certificate('node').cert);
      expect(logger.lines.splice(0)).toEqual([expect.stringMatching(line)]);
    }
  });

  it('does not reload a rejected store every second, because that blocks all clients', () => {
    const { tls, time, contents, opened } = listener();
    const before = tls.settings;
    contents.set('node.pem', store('elsewhere'));
    opened.length = 0;
    for (let second = 0; second < 59; second++) {
      time.advance(1000);
      expect(tls.settings).toBe(before);
    }
    expect(opened).toEqual(['node.pem']);
    time.advance(2000);
    expect(tls.settings).toBe(before);
    expect(opened).toHaveLength(2);
    contents.set('node.pem', `${store('node')}\n`);
    time.advance(1000);
    expect(tls.settings).not.toBe(before);
  });

  it('keeps its certificates if the files become inaccessible', () => {
    const { tls, time, logger, config, files } = listener();
    const before = tls.settings;
    const refused = Object.assign(new Error('EACCES: permission denied'), { code: 'EACCES' });
    files.statSync = files.readFileSync = () => {
      throw refused;
    };
    time.advance(1000);
    expect(tls.settings).toBe(before);
    expect(() => tls.update(config({ 'ssl.enabled.protocols': 'TLSv1.3' }))).not.toThrow();
    expect(tls.settings).toBe(before);
    // Once for the files and once for the configs.
    const kept = expect.stringMatching(/^ERROR Listener PLAINTEXT keeps its certificates.*EACCES/);
    expect(logger.lines).toEqual([kept, kept]);
  });

  it.each([
    ['expired', /^Other brokers .* of listener PLAINTEXT: CN=expired expired on 2021-01-01$/],
    ['untrusted', /^Other brokers .* of listener PLAINTEXT: CN=mallory was issued by a CA that is not in the trust/],
  ])('does not open an inter-broker listener with a certificate that brokers would reject: %s', (name, why) => {
    const own = { 'ssl.keystore.location': `${name}.pem` };
    const trust = {
      'ssl.truststore.type': 'PEM',
      'ssl.truststore.certificates': certificate('authority').cert,
    };
    const files = { [`${name}.pem`]: store(name) };
    const { tls, config } = listener({ ...own, ...trust }, { files });
    // The error is deferred, because dynamic configs may replace the certificate.
    expect(() => tls.update(config())).toThrow(why);
    const forClients = {
      'inter.broker.listener.name': 'OTHERS',
      listeners: 'OTHERS://:1,PLAINTEXT://:2,CONTROLLER://:3',
    };
    const map = { 'listener.security.protocol.map': 'OTHERS:SSL,PLAINTEXT:SSL,CONTROLLER:PLAINTEXT' };
    const ofClients = listener({ ...own, ...trust, ...forClients, ...map }, { files });
    expect(() => ofClients.tls.update(ofClients.config())).not.toThrow();
  });

  it('opens an inter-broker listener if dynamic configs replace the rejected certificate', () => {
    const trust = { 'ssl.truststore.type': 'PEM', 'ssl.truststore.certificates': certificate('authority').cert };
    const files = { 'former.pem': store('expired') };
    const { tls, config } = listener({ 'ssl.keystore.location': 'former.pem', ...trust }, { files });
    tls.update(config({ 'ssl.keystore.location': 'node.pem' }));
    expect(certificateOf(tls)).toBe(certificate('node').cert);
  });

  it('opens an inter-broker listener with two key types if one certificate is trusted', () => {
    const { tls, config } = listener(
      {
        'ssl.keystore.type': 'PKCS12',
        'ssl.keystore.location': 'two-kinds.p12',
        'ssl.keystore.password': PASSWORD,
        'ssl.truststore.type': 'PEM',
        'ssl.truststore.certificates': certificate('authority').cert,
      },
      { files: { 'two-kinds.p12': readFileSync(certificatePath('two-kinds.p12')) } },
    );
    expect(tls.settings.cert).toHaveLength(2);
    expect(() => tls.update(config())).not.toThrow();
  });

  it('warns about an expired certificate, and accepts it on a client listener', () => {
    const { tls, time, contents, logger, config, files } = listener({
      'ssl.allow.dn.changes': 'true',
      'ssl.allow.san.changes': 'true',
    });
    contents.set('node.pem', store('expired'));
    time.advance(1000);
    expect(certificateOf(tls)).toBe(certificate('expired').cert);
    expect(logger.lines).toEqual([
      'INFO Listener PLAINTEXT has new certificates: its files have changed',
      'WARN Clients may reject the certificate of listener PLAINTEXT: CN=expired expired on 2021-01-01 (node.pem)',
    ]);
    const atStart = new Recorder();
    new ListenerTls(config(), { listener: 'PLAINTEXT', hasSasl: false, files, clock: time, logger: atStart });
    expect(atStart.lines).toEqual(logger.lines.slice(1));
  });

  it('migrates to another CA by trusting both', () => {
    const [previous, next] = [certificate('authority').cert, certificate('stranger').cert];
    const trusting = (...authorities: string[]) => ({
      'ssl.truststore.type': 'PEM',
      'ssl.truststore.certificates': authorities.join(''),
      'ssl.allow.dn.changes': 'true',
      'ssl.allow.san.changes': 'true',
    });
    const { tls, config } = listener(trusting(previous), { files: { 'next.pem': store('untrusted') } });
    const renewed = { 'ssl.keystore.location': 'next.pem' };
    expect(() => tls.check(config({ ...trusting(next), ...renewed }))).toThrow(/a CA that is not in the trust/);
    expect(() => tls.check(config(trusting(next)))).toThrow(/a CA that is not in the trust/);
    for (const step of [
      trusting(previous, next),
      { ...trusting(previous, next), ...renewed },
      { ...trusting(next), ...renewed },
    ]) {
      expect(() => tls.check(config(step))).not.toThrow();
      tls.update(config(step));
    }
    expect(certificateOf(tls)).toBe(certificate('untrusted').cert);
  });

  it('applies a trust store and certificate that were replaced before the next connection', () => {
    const names = { 'ssl.allow.dn.changes': 'true', 'ssl.allow.san.changes': 'true' };
    const trust = { 'ssl.truststore.type': 'PEM', 'ssl.truststore.location': 'trust.pem' };
    const [previous, next] = [certificate('authority').cert, certificate('stranger').cert];
    const { tls, time, contents } = listener({ ...names, ...trust }, { files: { 'trust.pem': previous } });
    contents.set('trust.pem', `${previous}${next}`);
    contents.set('node.pem', store('untrusted'));
    time.advance(1000);
    expect(certificateOf(tls)).toBe(certificate('untrusted').cert);
    contents.set('node.pem', `${store('expired')}\n`);
    time.advance(1000);
    expect(certificateOf(tls)).toBe(certificate('untrusted').cert);
  });

  it("validates and applies new configs with the listener's prefix", () => {
    const { tls, contents, config } = listener();
    contents.set('other.pem', store('elsewhere'));
    const altered = { [`${PREFIX}ssl.keystore.location`]: 'other.pem' };
    expect(() => tls.check(config())).not.toThrow();
    expect(() => tls.check(config(altered))).toThrow(
      /^Validation of dynamic config update of SSLFactory failed: Keystore DistinguishedName does not match/,
    );
    const names = { ...altered, 'ssl.allow.dn.changes': 'true' };
    expect(() => tls.check(config(names))).toThrow(/SubjectAltNames do not match: existing=\[DNS:localhost, IP/);
    tls.update(config(altered));
    expect(certificateOf(tls)).toBe(certificate('node').cert);
    const allowed = config({ ...names, 'ssl.allow.san.changes': 'true' });
    expect(() => tls.check(allowed)).not.toThrow();
    tls.update(allowed);
    expect(certificateOf(tls)).toBe(certificate('elsewhere').cert);
  });

  it('logs each rejected config once, even if the files are the same', () => {
    const { tls, logger, config, contents } = listener();
    contents.set('other.pem', store('elsewhere'));
    const altered = { 'ssl.keystore.location': 'other.pem' };
    for (let times = 0; times < 2; times++) tls.update(config(altered));
    for (let times = 0; times < 2; times++) tls.update(config({ ...altered, 'ssl.allow.dn.changes': 'true' }));
    expect(logger.lines).toEqual([
      expect.stringMatching(/^ERROR .*DistinguishedName does not match/),
      expect.stringMatching(/^ERROR .*SubjectAltNames do not match/),
    ]);
  });

  it("requests certificates from SASL clients only with the listener's prefix", () => {
    const general = { 'ssl.client.auth': 'required' };
    expect(listener(general).tls.settings.clientAuth).toBe('required');
    expect(listener(general, { hasSasl: true }).tls.settings.clientAuth).toBe('none');
    expect(listener({ [`${PREFIX}ssl.client.auth`]: 'required' }, { hasSasl: true }).tls.settings.clientAuth).toBe(
      'required',
    );
  });

  it('loads a store that was configured before its file existed', () => {
    const { tls, time, contents, config } = listener();
    const before = tls.settings;
    tls.update(config({ 'ssl.keystore.location': 'late.pem' }));
    time.advance(1000);
    expect(tls.settings).toBe(before);
    contents.set('late.pem', store('node'));
    time.advance(1000);
    expect(tls.settings).not.toBe(before);
  });

  it('retries a rejected store after a minute, in case a file permission was fixed', () => {
    const { tls, time, config, files } = listener({}, { files: { 'locked.pem': store('node') } });
    const [before, read] = [tls.settings, files.readFileSync];
    files.readFileSync = () => {
      throw new Error('EACCES: permission denied');
    };
    tls.update(config({ 'ssl.keystore.location': 'locked.pem' }));
    files.readFileSync = read;
    time.advance(59_000);
    expect(tls.settings).toBe(before);
    time.advance(1000);
    expect(tls.settings).not.toBe(before);
  });

  it('forgets a rejected store once the configs no longer name it', () => {
    const { tls, time, contents, config } = listener();
    const before = tls.settings;
    tls.update(config({ 'ssl.keystore.location': 'late.pem' }));
    tls.update(config());
    contents.set('late.pem', store('node'));
    time.advance(1000);
    expect(tls.settings).toBe(before);
  });

  it('lets dynamic configs make ssl.client.auth stricter, but never weaker', () => {
    const { tls, logger, config } = listener({ 'ssl.client.auth': 'requested' });
    const after = (auth: string) => {
      tls.update(config({ [`${PREFIX}ssl.client.auth`]: auth }));
      return tls.settings.clientAuth;
    };
    expect(['required', 'none', 'none'].map(after)).toEqual(['required', 'requested', 'requested']);
    expect(logger.lines.filter((line) => line.startsWith('WARN'))).toEqual([
      expect.stringContaining('Listener PLAINTEXT ignores the dynamic value of ssl.client.auth'),
    ]);
  });

  it('applies only stores from dynamic configs to a controller listener', () => {
    const { tls, config } = listener({}, { name: 'CONTROLLER' });
    const before = tls.settings;
    tls.update(config({ 'ssl.client.auth': 'required', 'ssl.enabled.protocols': 'TLSv1.2' }));
    expect(tls.settings).toBe(before);
  });

  describe('with certificates that are presented to other nodes', () => {
    const files = Object.fromEntries(['expired', 'untrusted', 'serving'].map((name) => [name, store(name)]));
    const trusting = (...names: string[]) => ({
      'ssl.client.auth': 'required',
      'ssl.truststore.type': 'PEM',
      'ssl.truststore.certificates': names.map((name) => certificate(name).cert).join(''),
      'ssl.allow.dn.changes': 'true',
      'ssl.allow.san.changes': 'true',
    });

    it.each([
      ['CONTROLLER', 'expired', /Other nodes would reject .* expired on/],
      ['CONTROLLER', 'untrusted', /Other nodes would reject .* not in the trust store/],
      ['CONTROLLER', 'serving', /Other nodes would reject .* lacks clientAuth/],
      ['PLAINTEXT', 'serving', /Other brokers would reject .* lacks clientAuth/],
    ])('rejects on %s a certificate that would cut the node off: %s', (name, location, why) => {
      const { tls, config } = listener(trusting('authority', 'short'), { name, files });
      const altered = config({ 'ssl.keystore.location': location });
      expect(() => tls.check(altered)).toThrow(why);
      tls.update(altered);
      expect(certificateOf(tls)).toBe(certificate('node').cert);
    });

    it('starts with a warning on a directly trusted serverAuth-only certificate, but does not switch to one', () => {
      const pinned = trusting('authority', 'serving');
      const own = { 'ssl.keystore.location': 'serving' };
      const started = listener({ ...pinned, ...own }, { files });
      started.tls.update(started.config());
      expect(started.logger.lines).toEqual([
        expect.stringMatching(/^WARN Other brokers that run kts .* lacks clientAuth/),
      ]);
      expect(() => started.tls.check(started.config(trusting('serving')))).not.toThrow();
      const { tls, config } = listener(pinned, { files });
      expect(() => tls.check(config(own))).toThrow(/Other brokers that run kts would reject .* lacks clientAuth/);
      tls.update(config(own));
      expect(certificateOf(tls)).toBe(certificate('node').cert);
    });

    it('accepts a serverAuth-only certificate if no client certificate is requested', () => {
      const { tls, config } = listener({ ...trusting('authority', 'short'), 'ssl.client.auth': 'none' }, { files });
      tls.update(config({ 'ssl.keystore.location': 'serving' }));
      expect(certificateOf(tls)).toBe(certificate('serving').cert);
    });

    it('accepts any certificate on an additional controller listener that no node uses', () => {
      const second = {
        listeners: 'PLAINTEXT://:1,CONTROLLER://:2,ADMIN://:3',
        'controller.listener.names': 'CONTROLLER,ADMIN',
        'listener.security.protocol.map': 'PLAINTEXT:SSL,CONTROLLER:SSL,ADMIN:SSL',
      };
      const { tls, config } = listener({ ...trusting('authority'), ...second }, { name: 'ADMIN', files });
      tls.update(config({ 'ssl.keystore.location': 'untrusted' }));
      expect(certificateOf(tls)).toBe(certificate('untrusted').cert);
    });

    it('starts and renews a controller whose trust store is only for its clients', () => {
      const { tls, config } = listener(trusting('client'), { name: 'CONTROLLER', files });
      tls.update(config());
      tls.update(config({ 'ssl.keystore.location': 'untrusted' }));
      expect(certificateOf(tls)).toBe(certificate('untrusted').cert);
    });
  });

  it('takes kts.ssl.security.level only from the unprefixed key in the file', () => {
    const key = 'kts.ssl.security.level';
    expect(listener({ [key]: '1' }).tls.settings.securityLevel).toBe(1);
    const { tls, config } = listener({ [PREFIX + key]: '0' });
    tls.update(config({ [key]: '0' }));
    expect(tls.settings.securityLevel).toBeUndefined();
  });

  it('names the listener that cannot open', () => {
    expect(() => listener({ 'ssl.cipher.suites': 'TLS_WITH_CARE' })).toThrow(
      /^ssl.cipher.suites .* \(listener PLAINTEXT\)$/,
    );
  });

  it('does not open without a certificate', () => {
    expect(() => listener({ 'ssl.keystore.location': '' })).toThrow();
  });

  it('rejects an invalid prefixed ssl.client.auth, which would admit everyone', () => {
    for (const hasSasl of [false, true]) {
      expect(() => listener({ [`${PREFIX}ssl.client.auth`]: 'REQUIRED' }, { hasSasl })).toThrow(
        /^Invalid value REQUIRED for configuration ssl\.client\.auth/,
      );
    }
  });

  it('rejects a prefixed protocol list of only commas, which would allow every protocol', () => {
    expect(() => listener({ [`${PREFIX}ssl.enabled.protocols`]: ',' })).toThrow(/values must not be empty/);
  });

  it('rejects a custom SSL engine factory instead of ignoring it', () => {
    expect(() => listener({ [`${PREFIX}ssl.engine.factory.class`]: 'com.example.Revoked' })).toThrow(
      /^listener PLAINTEXT uses the SSL engine factory com\.example\.Revoked/,
    );
  });
});
