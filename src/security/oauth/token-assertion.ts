/**
 * The signed assertion with which a client authenticates to an identity provider (RFC 7523), built from Kafka's keys.
 */
import { randomHex } from '../../base/random-hex.ts';
import { ConfigError } from '../../config/config-error.ts';
import { cryptoModule } from '../../runtime/modules/builtin-modules.ts';
import type { Runtime } from '../../runtime/runtime.ts';

const PREFIX = 'sasl.oauthbearer.assertion.';
const CLAIMS = ['aud', 'iss', 'sub'] as const;

type Values = (name: string) => string | null;

/** An assertion in `sasl.oauthbearer.assertion.file` is used unchanged. */
export function assertion(value: Values, { files, clock, random }: Runtime): string {
  const of = (name: string) => value(`${PREFIX}${name}`);
  const read = (path: string) => files.readFileSync(path).toString('utf8');
  const ready = of('file');
  if (ready !== null) return read(ready).trim();
  const keyFile = of('private.key.file');
  if (keyFile === null) throw new ConfigError(`neither ${PREFIX}file nor ${PREFIX}private.key.file is set`);
  const templateFile = of('template.file');
  const template = templateFile === null ? {} : JSON.parse(read(templateFile));
  const algorithm = of('algorithm')?.toUpperCase() ?? 'RS256';
  const now = Math.floor(clock.nowMs() / 1000);
  const claims = {
    ...template.payload,
    iat: now,
    exp: now + Number(of('claim.exp.seconds') ?? 300),
    nbf: now - Number(of('claim.nbf.seconds') ?? 60),
    ...(of('claim.jti.include') === 'true' ? { jti: randomHex(random, 16) } : {}),
    ...Object.fromEntries(CLAIMS.flatMap((name) => (of(`claim.${name}`) ? [[name, of(`claim.${name}`)]] : []))),
  };
  const header = { typ: 'JWT', ...template.header, alg: algorithm };
  const signed = `${part(header)}.${part(claims)}`;
  return `${signed}.${signature(signed, algorithm, { key: read(keyFile), passphrase: of('private.key.passphrase') })}`;
}

function signature(
  text: string,
  algorithm: string,
  { key, passphrase }: { readonly key: string; readonly passphrase: string | null },
): string {
  const opened = passphrase === null ? { key } : { key, passphrase };
  const options = algorithm === 'ES256' ? ({ ...opened, dsaEncoding: 'ieee-p1363' } as const) : opened;
  return cryptoModule().sign('sha256', Buffer.from(text), options).toString('base64url');
}

function part(content: object): string {
  return Buffer.from(JSON.stringify(content)).toString('base64url');
}
