/**
 * The directory of `kts certificates create`: one folder for the CA, and one self-contained folder per node and user.
 * An existing CA is reused. A reissued node or user gets a new key and certificate but keeps its password and
 * properties, so a running node picks up the new files.
 */
import { X509Certificate } from 'node:crypto';
import { join } from 'node:path';
import { EXIT, KtsError } from '../../base/kts-error.ts';
import { formatProperties, parseProperties } from '../../config/sources/properties.ts';
import { makePrivateDirectory, writePrivateFile } from '../../runtime/files/private-files.ts';
import type { Runtime } from '../../runtime/runtime.ts';
import {
  type Authority,
  certificatePem,
  issue,
  keyFromPem,
  keyPem,
  type Subject,
} from '../../security/tls/issue-certificate.ts';
import { keyStore, trustStore } from './stores.ts';

const DAY_MS = 86_400_000;
/** Certificates are backdated by this much, because other machines' clocks may be behind. */
const SLACK_MS = 3_600_000;
const AUTHORITY_DAYS = 3650;
const PASSWORD_BYTES = 18;
export const AUTHORITY = 'authority';
const AUTHORITY_SUBJECT: Subject = { name: 'kts authority' };

export interface IssuedCertificate {
  readonly kind: 'authority' | 'node' | 'user';
  readonly name: string;
  /** The properties file to use, or the CA's certificate. */
  readonly file: string;
  readonly expiresMs: number;
  /** False if it already existed. */
  readonly isNew: boolean;
}

interface Owner {
  readonly kind: 'node' | 'user';
  readonly name: string;
  readonly subject: Subject;
  readonly hosts: readonly string[];
}

const PROPERTIES = { node: 'server.properties', user: 'client.properties' } as const;

export class CertificateFolder {
  readonly #runtime: Runtime;
  readonly #path: string;
  readonly #days: number;

  constructor(runtime: Runtime, path: string, days: number) {
    this.#runtime = runtime;
    this.#path = path;
    this.#days = days;
  }

  get hasAuthority(): boolean {
    return this.#runtime.files.statSync(join(this.#path, AUTHORITY, 'key.pem')) !== null;
  }

  /** Loads the existing CA or creates one. */
  authority(): Authority & { readonly made: IssuedCertificate } {
    const { files, random } = this.#runtime;
    const folder = join(this.#path, AUTHORITY);
    const file = join(folder, 'certificate.pem');
    const isNew = !this.hasAuthority;
    const identity = isNew
      ? issue({ kind: 'authority', subject: AUTHORITY_SUBJECT, hosts: [], ...this.#validity(AUTHORITY_DAYS) }, random)
      : this.#readAuthority(file, join(folder, 'key.pem'));
    if (isNew) {
      files.makeDirectorySync(this.#path);
      makePrivateDirectory(files, folder);
      writePrivateFile(files, file, certificatePem(identity.certificate));
      // The key is written last, because its presence marks the CA as complete.
      writePrivateFile(files, join(folder, 'key.pem'), keyPem(identity.key));
    }
    const expiresMs = new X509Certificate(identity.certificate).validToDate.getTime();
    return {
      ...identity,
      subject: AUTHORITY_SUBJECT,
      made: { kind: 'authority', name: AUTHORITY, file, expiresMs, isNew },
    };
  }

  node(hosts: readonly string[], authority: Authority): IssuedCertificate {
    const [name = ''] = hosts;
    return this.#make({ kind: 'node', name, subject: { name, unit: 'nodes' }, hosts }, authority);
  }

  user(name: string, authority: Authority): IssuedCertificate {
    return this.#make({ kind: 'user', name, subject: { name }, hosts: [] }, authority);
  }

  #make(owner: Owner, authority: Authority): IssuedCertificate {
    const { files, random } = this.#runtime;
    const { kind, name } = owner;
    const folder = join(this.#path, name.replace(/[*:]/g, '_'));
    const file = join(folder, PROPERTIES[kind]);
    if (files.statSync(join(folder, PROPERTIES[kind === 'node' ? 'user' : 'node'])) !== null) {
      throw new KtsError(`${folder} already belongs to a ${kind === 'node' ? 'user' : 'node'}`, {
        hint: 'choose another name, or another directory',
        exitCode: EXIT.refused,
      });
    }
    const validity = this.#validity(this.#days);
    const identity = issue({ ...owner, ...validity }, random, authority);
    const isNew = files.statSync(file) === null;
    const password = isNew ? this.#newPassword() : this.#passwordIn(file);
    makePrivateDirectory(files, folder);
    const options = { password, random };
    const write = (to: string, content: string | Uint8Array) => writePrivateFile(files, join(folder, to), content);
    write('authority.pem', certificatePem(authority.certificate));
    write('truststore.p12', trustStore(authority.certificate, { ...options, alias: AUTHORITY }));
    write('key.pem', keyPem(identity.key));
    write('certificate.pem', certificatePem(identity.certificate));
    write('keystore.p12', keyStore(identity, { ...options, alias: name.toLowerCase() }));
    if (kind === 'user') write('librdkafka.conf', librdkafkaConfig(folder));
    if (isNew) write(PROPERTIES[kind], (kind === 'node' ? nodeProperties : userProperties)(folder, password));
    return { kind, name, file, expiresMs: validity.untilMs, isNew };
  }

  #validity(days: number) {
    const now = this.#runtime.clock.nowMs();
    return { fromMs: now - SLACK_MS, untilMs: now + days * DAY_MS };
  }

  #newPassword(): string {
    return Buffer.from(this.#runtime.random.bytes(PASSWORD_BYTES)).toString('base64url');
  }

  #passwordIn(file: string): string {
    const password = parseProperties(this.#runtime.files.readFileSync(file)).get('ssl.keystore.password');
    if (password !== undefined) return password;
    throw new KtsError(`${file} has no ssl.keystore.password, which is needed for the new key store`, {
      hint: 'restore it, or remove the folder to recreate all its files',
      exitCode: EXIT.refused,
    });
  }

  #readAuthority(certificate: string, key: string) {
    const { files } = this.#runtime;
    try {
      const read = new X509Certificate(files.readFileSync(certificate));
      const identity = { certificate: read.raw, key: keyFromPem(files.readFileSync(key).toString()) };
      if (!read.checkPrivateKey(identity.key)) throw new Error('the key does not match the certificate');
      return identity;
    } catch (cause) {
      throw new KtsError(`the CA in ${this.#path} cannot be used: ${(cause as Error).message}`, {
        hint: 'restore its certificate.pem and key.pem, or choose another directory for a new CA',
        exitCode: EXIT.refused,
        cause,
      });
    }
  }
}

/* The properties files that use a node's or user's certificates. Users may edit them, so each is written only once. */

/** Maps alice's certificate to `User:alice`, and every node's certificate to `User:nodes`. */
const PRINCIPAL_RULES = 'RULE:^CN=.*,OU=nodes$/nodes/,RULE:^CN=(.*)$/$1/,DEFAULT';

function stores(folder: string, password: string): [string, string][] {
  return [
    ['ssl.keystore.type', 'PKCS12'],
    ['ssl.keystore.location', join(folder, 'keystore.p12')],
    ['ssl.keystore.password', password],
    ['ssl.key.password', password],
    ['ssl.truststore.type', 'PKCS12'],
    ['ssl.truststore.location', join(folder, 'truststore.p12')],
    ['ssl.truststore.password', password],
  ];
}

const NODE_NOTE = ` TLS for a node. Add these lines to its server.properties; if you move this folder, update the two locations.
 Listeners use it if their security protocol is SSL, for example:
   listeners=SSL://:9092,CONTROLLER://:9093
   listener.security.protocol.map=SSL:SSL,CONTROLLER:SSL
   inter.broker.listener.name=SSL`;

function nodeProperties(folder: string, password: string): string {
  const clients = [
    ['ssl.client.auth', 'required'],
    ['ssl.principal.mapping.rules', PRINCIPAL_RULES],
  ] as const;
  return formatProperties([...stores(folder, password), ...clients], NODE_NOTE);
}

const USER_NOTE = ` Use this file with --command-config, or with Java clients.`;

function userProperties(folder: string, password: string): string {
  return formatProperties([['security.protocol', 'SSL'], ...stores(folder, password)], USER_NOTE);
}

/** For `kcat -F` and other librdkafka clients. */
function librdkafkaConfig(folder: string): string {
  return [
    'security.protocol=ssl',
    `ssl.ca.location=${join(folder, 'authority.pem')}`,
    `ssl.certificate.location=${join(folder, 'certificate.pem')}`,
    `ssl.key.location=${join(folder, 'key.pem')}`,
    '',
  ].join('\n');
}
