/**
 * Finds AWS credentials, in the order of the AWS SDK for Java. The first source that is configured decides: if it fails,
 * the next one is not tried, because that could silently select another identity.
 */
import { asError } from '../../base/as-error.ts';
import { excerpt } from '../../base/excerpt.ts';
import { isLoopbackHost } from '../../base/ip-address.ts';
import { isObject } from '../../base/is-object.ts';
import { printable } from '../../base/printable.ts';
import { tryJson } from '../../base/try-json.ts';
import { type HttpResponse, type HttpRoute, httpRequest } from '../../runtime/net/http-client.ts';
import { ObjectStoreError } from '../object-store.ts';
import { isEndpoint } from '../store-location.ts';
import { type AwsSettings, awsEndpoint, rejected } from './aws-settings.ts';
import { textOf, xmlOf } from './xml.ts';

export interface Credentials {
  readonly accessKeyId: string;
  readonly secretAccessKey: string;
  readonly sessionToken: string | undefined;
  readonly expiresAtMs: number | undefined;
  /** Where they come from, for messages. */
  readonly source: string;
}

export interface CredentialSearch {
  readonly settings: AwsSettings;
  readonly region: string;
  readonly signal: AbortSignal;
  /** The result of an earlier search. If there is one, a metadata service that does not respond is an outage. */
  readonly previous: Credentials | undefined;
}

const TIMEOUT_MS = 5000;
/** Outside EC2 nothing responds at the address of the metadata service. */
const INSTANCE_TIMEOUT_MS = 2000;
const CONTAINER_HOSTS = ['169.254.170.2', '169.254.170.23', '[fd00:ec2::23]'];
const CONTAINER_SOURCE = "the container's credential endpoint";
const INSTANCE_SOURCE = "EC2's instance metadata";
const UNSUPPORTED_KEYS = ['sso_session', 'sso_start_url', 'login_session', 'credential_process'];

/** Takes the access key id, the secret, and optionally the session token and the expiration. */
export function credentialsOf(source: string, fields: readonly unknown[]): Credentials {
  const [accessKeyId, secretAccessKey, sessionToken, expiration] = fields.map((field) =>
    typeof field === 'string' ? field.trim() || undefined : undefined,
  );
  if (accessKeyId === undefined || secretAccessKey === undefined) {
    throw rejected(`the credentials from ${source} lack the ${accessKeyId ? 'secret access key' : 'access key id'}`);
  }
  // The error for an invalid header would quote its value.
  if (/[^\x21-\x7e]/.test(accessKeyId + (sessionToken ?? ''))) {
    throw rejected(`the credentials from ${source} contain white space or another invalid character`);
  }
  return { accessKeyId, secretAccessKey, sessionToken, expiresAtMs: Date.parse(expiration ?? '') || undefined, source };
}

export async function findCredentials(search: CredentialSearch): Promise<Credentials> {
  const { settings } = search;
  const keys = ['AWS_ACCESS_KEY_ID', 'AWS_SECRET_ACCESS_KEY', 'AWS_SESSION_TOKEN'].map((name) =>
    settings.variable(name),
  );
  if (keys[0] ?? keys[1]) return credentialsOf('AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY', keys);
  const tokenFile = settings.variable('AWS_WEB_IDENTITY_TOKEN_FILE');
  if (tokenFile === undefined) return fromProfile(search) ?? fromMachine(search);
  const role = settings.variable('AWS_ROLE_ARN');
  if (role === undefined) throw rejected('AWS_WEB_IDENTITY_TOKEN_FILE is set, but AWS_ROLE_ARN is not; set both');
  return fromWebIdentity(search, { tokenFile, role, session: settings.variable('AWS_ROLE_SESSION_NAME') });
}

/** A profile's file may be empty for a moment while it is rotated, which must not select the machine's role. */
function fromMachine(search: CredentialSearch): Promise<Credentials> {
  const { previous } = search;
  if (previous !== undefined && ![CONTAINER_SOURCE, INSTANCE_SOURCE].includes(previous.source)) {
    throw failure(previous.source, 'the profile has no credentials any more', true);
  }
  return fromContainer(search) ?? fromInstance(search);
}

function fromProfile(search: CredentialSearch): Credentials | Promise<Credentials> | undefined {
  const { settings } = search;
  const [profile, source] = [settings.profile(), `the AWS profile '${settings.profileName}'`];
  if (profile === undefined) {
    if (settings.profileName === 'default') return undefined;
    throw rejected(`${source} is in neither the config nor the credentials file; check AWS_PROFILE`);
  }
  const [role, tokenFile] = [profile.get('role_arn'), profile.get('web_identity_token_file')];
  if (role && tokenFile) return fromWebIdentity(search, { tokenFile, role, session: profile.get('role_session_name') });
  const unsupported = ['role_arn', ...UNSUPPORTED_KEYS].find((key) => profile.has(key));
  if (unsupported !== undefined) {
    const remedy = 'set the variables that aws configure export-credentials --format env prints';
    throw rejected(`${source} uses ${unsupported}, which kts does not support; ${remedy}`);
  }
  const keys = ['aws_access_key_id', 'aws_secret_access_key', 'aws_session_token'].map((key) => profile.get(key));
  return (keys[0] ?? keys[1]) ? credentialsOf(source, keys) : undefined;
}

interface Call extends HttpRoute {
  readonly url: string;
  readonly method?: 'PUT' | 'POST';
  readonly headers?: Readonly<Record<string, string>>;
  readonly body?: string;
  readonly timeoutMs?: number;
}

async function call(source: string, { signal }: CredentialSearch, request: Call): Promise<HttpResponse> {
  const { method = 'GET', headers = {}, body = '', timeoutMs = TIMEOUT_MS, ...target } = request;
  try {
    // A proxy must not see the credentials of a container or an instance.
    return await httpRequest({ proxyFor: () => undefined, ...target, timeoutMs, signal }, { method, headers, body });
  } catch (error) {
    throw failure(source, asError(error).message, true);
  }
}

function failure(source: string, reason: string, mayPass: boolean): ObjectStoreError {
  const message = printable(`cannot get credentials from ${source}: ${reason}`);
  return new ObjectStoreError(mayPass ? 'unavailable' : 'rejected', message);
}

function bodyOf(source: string, { status, text }: HttpResponse): string {
  if (status === 200) return text;
  throw failure(source, `HTTP status ${status}`, status >= 500 || status === 429);
}

async function fromWebIdentity(
  search: CredentialSearch,
  { tokenFile, role, session = 'kts' }: { tokenFile: string; role: string; session: string | undefined },
): Promise<Credentials> {
  const { settings, region } = search;
  const source = `the web identity for ${role}`;
  // Kubernetes rotates the token, so the file is read each time.
  const token = settings.readFile(tokenFile, 'the web identity token').trim();
  const action = { Action: 'AssumeRoleWithWebIdentity', Version: '2011-06-15' };
  const url = settings.endpoint('sts') ?? awsEndpoint('sts', region);
  const [ca, proxy] = [settings.caBundle(), settings.proxyFor(new URL(url))];
  const { status, text } = await call(source, search, {
    url,
    method: 'POST',
    headers: { 'content-type': 'application/x-www-form-urlencoded' },
    body: String(new URLSearchParams({ ...action, RoleArn: role, RoleSessionName: session, WebIdentityToken: token })),
    tls: ca === undefined ? undefined : { ca },
    proxyFor: () => proxy,
  });
  const xml = xmlOf(text);
  if (status !== 200) {
    const [code = `HTTP status ${status}`, message = ''] = ['Code', 'Message'].map((name) =>
      textOf(xml, 'Error', name),
    );
    const mayPass = status >= 500 || /Throttling|IDPCommunicationError/.test(code);
    throw failure(source, `${code} ${excerpt(message.replaceAll(token || '\0', '…'), 200)}`.trim(), mayPass);
  }
  const names = ['AccessKeyId', 'SecretAccessKey', 'SessionToken', 'Expiration'];
  const fields = names.map((name) => textOf(xml, 'AssumeRoleWithWebIdentityResult', 'Credentials', name));
  return credentialsOf(source, fields);
}

function fromJson(source: string, response: HttpResponse): Credentials {
  const text = bodyOf(source, response);
  const json = tryJson(text);
  if (!isObject(json)) throw failure(source, 'the response is not a JSON object', true);
  return credentialsOf(source, [json['AccessKeyId'], json['SecretAccessKey'], json['Token'], json['Expiration']]);
}

/** ECS task roles and EKS Pod Identity. */
function fromContainer(search: CredentialSearch): Promise<Credentials> | undefined {
  const { settings } = search;
  const source = CONTAINER_SOURCE;
  const path = settings.variable('AWS_CONTAINER_CREDENTIALS_RELATIVE_URI');
  const text = path ? `http://${CONTAINER_HOSTS[0]}${path}` : settings.variable('AWS_CONTAINER_CREDENTIALS_FULL_URI');
  if (text === undefined) return undefined;
  const url = URL.parse(text);
  const isLocal = url?.protocol === 'http:' && (isLoopbackHost(url.hostname) || CONTAINER_HOSTS.includes(url.hostname));
  if (!isLocal && url?.protocol !== 'https:') {
    throw rejected(
      'AWS_CONTAINER_CREDENTIALS_FULL_URI must use https, a loopback address or the address of ECS or EKS',
    );
  }
  const tokenFile = settings.variable('AWS_CONTAINER_AUTHORIZATION_TOKEN_FILE');
  const authorization = tokenFile
    ? settings.readFile(tokenFile, "the container's authorization token").trim()
    : settings.variable('AWS_CONTAINER_AUTHORIZATION_TOKEN');
  const headers: Record<string, string> = authorization ? { authorization } : {};
  return call(source, search, { url: text, headers }).then((response) => fromJson(source, response));
}

/** The instance's role, through version 2 of EC2's metadata service. */
async function fromInstance(search: CredentialSearch): Promise<Credentials> {
  const { settings, previous } = search;
  const source = INSTANCE_SOURCE;
  const none = (reason: string) =>
    rejected(
      `no AWS credentials were found (${reason}); set AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY, or AWS_PROFILE, or attach a role`,
    );
  if (settings.variable('AWS_EC2_METADATA_DISABLED')?.toLowerCase() === 'true') throw none(`${source} is disabled`);
  const isIpv6 = settings.variable('AWS_EC2_METADATA_SERVICE_ENDPOINT_MODE')?.toLowerCase() === 'ipv6';
  const endpoint =
    settings.variable('AWS_EC2_METADATA_SERVICE_ENDPOINT') ??
    `http://${isIpv6 ? '[fd00:ec2::254]' : '169.254.169.254'}`;
  if (!isEndpoint(endpoint)) throw rejected('AWS_EC2_METADATA_SERVICE_ENDPOINT must be an http:// or https:// URL');
  const base = `${endpoint.replace(/\/$/, '')}/latest`;
  const requestToken = () =>
    call(source, search, {
      url: `${base}/api/token`,
      method: 'PUT',
      headers: { 'x-aws-ec2-metadata-token-ttl-seconds': '60' },
      timeoutMs: INSTANCE_TIMEOUT_MS,
    });
  const session = await requestToken()
    .catch(requestToken)
    .catch((error: unknown) => {
      throw previous === undefined ? none(`${source} does not respond`) : error;
    });
  if (session.status >= 400 && session.status <= 405) throw none(`${source} has HTTP status ${session.status}`);
  const headers = { 'x-aws-ec2-metadata-token': bodyOf(source, session).trim() };
  const url = `${base}/meta-data/iam/security-credentials/`;
  const roles = await call(source, search, { url, headers });
  if (roles.status === 404) throw none('the EC2 instance has no role');
  const [role] = bodyOf(source, roles).trim().split('\n');
  return fromJson(source, await call(source, search, { url: url + role, headers }));
}
