/** Turns the short options for TLS, SASL and ACLs into broker properties, and into client settings that match them. */
import { randomHex } from '../../../base/random-hex.ts';
import type { Runtime } from '../../../runtime/runtime.ts';
import type { ClientSettings, ClusterOptions, SaslCredentials, TlsCredentials } from '../api/cluster-types.ts';
import { listText, notFoundError } from '../errors.ts';

export const ADMIN = 'admin';
const DAY_MS = 24 * 60 * 60 * 1000;

interface Certificates {
  readonly ca: string;
  readonly broker: KeyPair;
  readonly users: ReadonlyMap<string, KeyPair>;
}

interface KeyPair {
  readonly cert: string;
  readonly key: string;
}

type SecurityOptions = Pick<ClusterOptions, 'tls' | 'sasl' | 'users' | 'acls'>;

/** Quotes a value of a JAAS config. */
const quoted = (text: string): string => `"${text.replace(/["\\]/g, '\\$&')}"`;

export class Security {
  /** The security protocol of the clients' listener, which is also its name. */
  readonly protocol: 'PLAINTEXT' | 'SSL' | 'SASL_PLAINTEXT' | 'SASL_SSL';
  readonly #options: SecurityOptions;
  readonly #passwords: ReadonlyMap<string, string>;
  readonly #certificates: Certificates | null;

  static async create(options: SecurityOptions, runtime: Runtime): Promise<Security> {
    const { users = [], tls } = options;
    const random = (name: string) => [name, randomHex(runtime.random, 12)] as const;
    const given = Array.isArray(users) ? users.map(random) : Object.entries(users as Record<string, string>);
    const passwords = new Map([random(ADMIN), ...given]);
    const certificates = tls ? await issueCertificates(tls === 'mutual' ? [...passwords.keys()] : [], runtime) : null;
    return new Security(options, passwords, certificates);
  }

  private constructor(options: SecurityOptions, passwords: ReadonlyMap<string, string>, issued: Certificates | null) {
    this.#options = options;
    this.#passwords = passwords;
    this.#certificates = issued;
    const transport = options.tls ? 'SSL' : 'PLAINTEXT';
    this.protocol = options.sasl === undefined ? transport : `SASL_${transport}`;
  }

  get scramCredentials(): { readonly mechanism: string; readonly name: string; readonly password: string }[] {
    const mechanism = this.#options.sasl?.toUpperCase();
    if (!mechanism?.startsWith('SCRAM')) return [];
    return Array.from(this.#passwords, ([name, password]) => ({ mechanism, name, password }));
  }

  /** The nodes are anonymous, on listeners that the network closes to clients. */
  get authorizerProperties(): Record<string, string> {
    if (this.#options.acls === undefined) return {};
    return {
      'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
      'super.users': `User:${ADMIN};User:ANONYMOUS`,
    };
  }

  get listenerProperties(): Record<string, string> {
    const { tls, sasl } = this.#options;
    const prefix = `listener.name.${this.protocol.toLowerCase()}`;
    const properties: Record<string, string> = {};
    if (this.#certificates !== null)
      Object.assign(properties, javaStores(this.#certificates.ca, this.#certificates.broker));
    if (tls === 'mutual') {
      properties[`${prefix}.ssl.client.auth`] = 'required';
      properties['ssl.principal.mapping.rules'] = 'RULE:^CN=(.*)$/$1/';
    }
    if (sasl !== undefined) {
      const users = sasl === 'plain' ? [...this.#passwords] : [];
      const accounts = users.map(([name, password]) => `user_${name}=${quoted(password)}`);
      properties['sasl.enabled.mechanisms'] = sasl.toUpperCase();
      properties[`${prefix}.${sasl}.sasl.jaas.config`] = jaasConfig(sasl, accounts);
    }
    return properties;
  }

  clientSettings(bootstrapServers: string, username: string): ClientSettings {
    const password = this.#passwords.get(username);
    if (password === undefined) {
      throw notFoundError(`unknown user '${username}'; the users are ${listText([...this.#passwords.keys()])}`);
    }
    const mechanism = this.#options.sasl;
    const sasl: SaslCredentials | undefined = mechanism && { mechanism, username, password };
    const own = this.#certificates?.users.get(username);
    const tls: TlsCredentials | undefined = this.#certificates ? { ca: this.#certificates.ca, ...own } : undefined;
    const common = {
      'bootstrap.servers': bootstrapServers,
      ...(this.protocol !== 'PLAINTEXT' && { 'security.protocol': this.protocol }),
      ...(mechanism && { 'sasl.mechanism': mechanism.toUpperCase() }),
    };
    const account = [`username=${quoted(username)}`, `password=${quoted(password)}`];
    return {
      kts: { bootstrapServers, ...(tls && { tls }), ...(sasl && { sasl }) },
      // kafkajs adds a field to the object that it gets.
      kafkajs: { brokers: bootstrapServers.split(','), ...(tls && { ssl: tls }), ...(sasl && { sasl: { ...sasl } }) },
      java: {
        ...common,
        ...(tls && javaStores(tls.ca, own)),
        ...(mechanism && { 'sasl.jaas.config': jaasConfig(mechanism, account) }),
      },
      librdkafka: {
        ...common,
        ...(tls && { 'ssl.ca.pem': tls.ca }),
        ...(own && { 'ssl.certificate.pem': own.cert, 'ssl.key.pem': own.key }),
        ...(sasl && { 'sasl.username': username, 'sasl.password': password }),
      },
    };
  }
}

function jaasConfig(mechanism: string, options: readonly string[]): string {
  const module = mechanism === 'plain' ? 'plain.PlainLoginModule' : 'scram.ScramLoginModule';
  return `${[`org.apache.kafka.common.security.${module}`, 'required', ...options].join(' ')};`;
}

function javaStores(ca: string, own: KeyPair | undefined): Record<string, string> {
  return {
    'ssl.truststore.type': 'PEM',
    'ssl.truststore.certificates': ca,
    ...(own && { 'ssl.keystore.type': 'PEM', 'ssl.keystore.certificate.chain': own.cert, 'ssl.keystore.key': own.key }),
  };
}

async function issueCertificates(users: readonly string[], { clock, random }: Runtime): Promise<Certificates> {
  const { certificatePem, issue, keyPem } = await import('../../../security/tls/issue-certificate.ts');
  // TLS uses the real time, while a test may have set `Date` to any other.
  const validity = { fromMs: 0, untilMs: clock.nowMs() + 100 * 365 * DAY_MS };
  const subject = { name: 'kts test CA' };
  const authority = { ...issue({ kind: 'authority', subject, hosts: [], ...validity }, random), subject };
  const pairOf = (kind: 'node' | 'user', name: string, hosts: readonly string[]): KeyPair => {
    const { certificate, key } = issue({ kind, subject: { name }, hosts, ...validity }, random, authority);
    return { cert: certificatePem(certificate), key: keyPem(key) };
  };
  return {
    ca: certificatePem(authority.certificate),
    broker: pairOf('node', 'localhost', ['localhost', '127.0.0.1']),
    users: new Map(users.map((name) => [name, pairOf('user', name, [])])),
  };
}
