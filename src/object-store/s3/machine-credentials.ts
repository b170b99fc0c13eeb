/**
 * The credentials of a container's or an EC2 instance's role. The SDK's providers are not used for these, because they
 * require a session token and an expiration, reach the metadata service only over HTTP, and cannot be cancelled.
 */
import { asError } from '../../base/as-error.ts';
import { isLoopbackHost } from '../../base/ip-address.ts';
import { isObject } from '../../base/is-object.ts';
import { tryJson } from '../../base/try-json.ts';
import { type HttpResponse, httpRequest } from '../../runtime/net/http-client.ts';
import { isEndpoint } from '../store-location.ts';
import { type AwsSettings, rejected } from './aws-settings.ts';
import {
  type CredentialSearch,
  type Credentials,
  credentialsOf,
  isTransientStatus,
  REQUEST_TIMEOUT_MS,
  sourceError,
} from './credentials.ts';

/** Outside EC2 nothing responds at the address of the metadata service. */
const INSTANCE_TIMEOUT_MS = 2000;
const CONTAINER_HOSTS = ['169.254.170.2', '169.254.170.23', '[fd00:ec2::23]'];
const CONTAINER_SOURCE = "the container's credential endpoint";
export const INSTANCE_SOURCE = "EC2's instance metadata";

/** A profile's file may be empty for a moment while it is rotated, which must not select the machine's role. */
export function fromMachine(search: CredentialSearch): Promise<Credentials> {
  const { previous } = search;
  if (previous !== undefined && ![CONTAINER_SOURCE, INSTANCE_SOURCE].includes(previous.source)) {
    throw sourceError(previous.source, 'the profile has no credentials any more', true);
  }
  return fromContainer(search) ?? fromInstance(search);
}

interface Call {
  readonly url: string;
  readonly method?: 'PUT';
  readonly headers?: Readonly<Record<string, string>>;
  readonly timeoutMs?: number;
}

async function call(source: string, { signal }: CredentialSearch, request: Call): Promise<HttpResponse> {
  const { method = 'GET', headers = {}, timeoutMs = REQUEST_TIMEOUT_MS, url } = request;
  try {
    // A proxy must not see the credentials of a container or an instance.
    return await httpRequest({ proxyFor: () => undefined, url, timeoutMs, signal }, { method, headers, body: '' });
  } catch (error) {
    throw sourceError(source, asError(error).message, true);
  }
}

function bodyOf(source: string, { status, text }: HttpResponse): string {
  if (status === 200) return text;
  throw sourceError(source, `HTTP status ${status}`, isTransientStatus(status));
}

function fromJson(source: string, response: HttpResponse): Credentials {
  const text = bodyOf(source, response);
  const json = tryJson(text);
  if (!isObject(json)) throw sourceError(source, 'the response is not a JSON object', true);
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

export function isInstanceDisabled(settings: AwsSettings): boolean {
  return settings.variable('AWS_EC2_METADATA_DISABLED')?.toLowerCase() === 'true';
}

/** The instance's role, through version 2 of EC2's metadata service. */
async function fromInstance(search: CredentialSearch): Promise<Credentials> {
  const { settings, previous } = search;
  const source = INSTANCE_SOURCE;
  const none = (reason: string) =>
    rejected(
      `no AWS credentials were found (${reason}); set AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY, or AWS_PROFILE, or attach a role`,
    );
  if (isInstanceDisabled(settings)) throw none(`${source} is disabled`);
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
