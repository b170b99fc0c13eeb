/**
 * Selects the source of AWS credentials, in the order of the AWS SDK for Java. The SDK's providers fetch them, and are
 * not loaded for plain keys. The first source that is configured decides. The SDK's own chain is not used, because it
 * tries the next source after a failure, which could silently select another identity.
 */
import { isEndpoint } from '../store-location.ts';
import { type AwsSettings, rejected } from './aws-settings.ts';
import {
  type CreateProvider,
  CredentialError,
  callProvider,
  type ProviderContext,
  REQUEST_TIMEOUT_MS,
  SILENT,
} from './provider-call.ts';

export interface Credentials {
  readonly accessKeyId: string;
  readonly secretAccessKey: string;
  readonly sessionToken: string | undefined;
  readonly expiresAtMs: number | undefined;
  /** Where they come from, for messages. */
  readonly source: string;
}

export interface CredentialSearch extends ProviderContext {
  readonly region: string;
  /** The result of an earlier search. If there is one, a metadata service that does not respond is an outage. */
  readonly previous: Credentials | undefined;
}

/** Outside EC2 nothing responds at the address of the metadata service. */
const INSTANCE_TIMEOUT_MS = 2000;
const CONTAINER_SOURCE = "the container's credential endpoint";
const INSTANCE_SOURCE = "EC2's instance metadata";
const PROVIDER_KEYS = ['role_arn', 'sso_session', 'sso_start_url', 'login_session', 'credential_process'];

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
    throw new CredentialError(previous.source, 'the profile has no credentials any more', true);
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
  if (PROVIDER_KEYS.some((key) => profile.has(key))) {
    checkRoles(settings);
    const init = { profile: settings.profileName, ignoreCache: true, logger: SILENT };
    // SSO has its own region, which a region in `clientConfig` would replace.
    return provided(source, search, ({ fromIni }, clientConfig) =>
      fromIni({ ...init, clientConfig, parentClientConfig: { ...clientConfig, region: search.region } }),
    );
  }
  const keys = ['aws_access_key_id', 'aws_secret_access_key', 'aws_session_token'].map((key) => profile.get(key));
  return (keys[0] ?? keys[1]) ? credentialsOf(source, keys) : undefined;
}

/**
 * Checks the roles that the profile assumes. The SDK would ignore a role without a source, ignore a disabled metadata
 * service, and leave a rejection unhandled if a role needs MFA.
 */
function checkRoles(settings: AwsSettings): void {
  const names = new Set([settings.profileName]);
  for (const name of names) {
    const profile = settings.profile(name);
    // A source profile's keys take precedence over its role.
    if (profile === undefined || (names.size > 1 && profile.has('aws_access_key_id'))) return;
    const invalid = (problem: string) => rejected(`the AWS profile '${name}' ${problem}`);
    if (profile.get('credential_source') === 'Ec2InstanceMetadata' && isInstanceDisabled(settings)) {
      throw invalid(`needs ${INSTANCE_SOURCE}; unset AWS_EC2_METADATA_DISABLED`);
    }
    if (!profile.has('role_arn')) return;
    if (
      ['source_profile', 'credential_source', 'web_identity_token_file'].filter((key) => profile.has(key)).length !== 1
    ) {
      throw invalid('has role_arn; give it one of source_profile, credential_source and web_identity_token_file');
    }
    if (profile.has('mfa_serial')) {
      throw invalid('needs an MFA code; set the variables that aws configure export-credentials --format env prints');
    }
    names.add(profile.get('source_profile') ?? name);
  }
}

async function provided(source: string, search: CredentialSearch, create: CreateProvider): Promise<Credentials> {
  const { accessKeyId, secretAccessKey, sessionToken, expiration } = await callProvider(source, search, create);
  return credentialsOf(source, [accessKeyId, secretAccessKey, sessionToken, expiration?.toJSON()]);
}

function fromWebIdentity(
  search: CredentialSearch,
  { tokenFile, role, session = 'kts' }: { tokenFile: string; role: string; session: string | undefined },
): Promise<Credentials> {
  const { settings, region } = search;
  // Kubernetes rotates the token, so the file is read each time.
  const webIdentityToken = settings.readFile(tokenFile, 'the web identity token').trim();
  const endpoint = settings.endpoint('sts');
  // The SDK rejects an endpoint together with a variant or an unusual region. The request is not signed for a region.
  const route = endpoint
    ? { endpoint, region: 'us-east-1', useFipsEndpoint: false, useDualstackEndpoint: false }
    : { region, ...settings.endpointVariant('sts') };
  const init = { webIdentityToken, roleArn: role, roleSessionName: session };
  return provided(`the web identity for ${role}`, search, ({ fromWebToken }, clientConfig) =>
    fromWebToken({ ...init, clientConfig: { ...clientConfig, ...route } }),
  );
}

/** ECS task roles and EKS Pod Identity. */
function fromContainer(search: CredentialSearch): Promise<Credentials> | undefined {
  const { settings } = search;
  const path = settings.variable('AWS_CONTAINER_CREDENTIALS_RELATIVE_URI') ?? '';
  const url = settings.variable('AWS_CONTAINER_CREDENTIALS_FULL_URI') ?? '';
  if (path === '' && url === '') return undefined;
  // The SDK checks the host, but takes any other protocol for HTTP.
  if (path === '' && !/^https?:$/.test(URL.parse(url)?.protocol ?? '')) {
    throw rejected('AWS_CONTAINER_CREDENTIALS_FULL_URI must use https, or http with a local address');
  }
  // The SDK would not remove the line feed at the end of the file.
  const tokenFile = settings.variable('AWS_CONTAINER_AUTHORIZATION_TOKEN_FILE');
  const token = tokenFile
    ? settings.readFile(tokenFile, "the container's authorization token").trim()
    : settings.variable('AWS_CONTAINER_AUTHORIZATION_TOKEN');
  return provided(CONTAINER_SOURCE, search, ({ fromHttp }) =>
    fromHttp({
      ...{ awsContainerCredentialsRelativeUri: path, awsContainerCredentialsFullUri: url },
      ...{ awsContainerAuthorizationToken: token ?? '', awsContainerAuthorizationTokenFile: '' },
      ...{ timeout: REQUEST_TIMEOUT_MS, maxRetries: 0, logger: SILENT },
    }),
  );
}

function isInstanceDisabled(settings: AwsSettings): boolean {
  return settings.variable('AWS_EC2_METADATA_DISABLED')?.toLowerCase() === 'true';
}

async function fromInstance(search: CredentialSearch): Promise<Credentials> {
  const { settings, previous } = search;
  const source = INSTANCE_SOURCE;
  const none = (reason: string) =>
    rejected(
      `no AWS credentials were found (${reason}); set AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY, or AWS_PROFILE, or attach a role`,
    );
  if (isInstanceDisabled(settings)) throw none(`${source} is disabled`);
  const endpoint = settings.variable('AWS_EC2_METADATA_SERVICE_ENDPOINT');
  if (endpoint && !isEndpoint(endpoint)) throw rejected('AWS_EC2_METADATA_SERVICE_ENDPOINT must be an http:// URL');
  try {
    return await provided(source, search, (sdk) => sdk.fromInstanceMetadataSource({ timeout: INSTANCE_TIMEOUT_MS }));
  } catch (error) {
    const { status = -1 } = error instanceof CredentialError ? error : {};
    if (status === 0 && previous === undefined) throw none(`${source} does not respond`);
    // After a failed request for a session token, the SDK continues without one.
    if (status === 401) throw new CredentialError(source, 'no session token was received; check the hop limit', true);
    if (status === 404) throw none('the EC2 instance has no role');
    throw status >= 400 && status <= 405 ? none(`${source} has HTTP status ${status}`) : error;
  }
}
