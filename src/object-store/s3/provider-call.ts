/**
 * Runs a credential provider of the AWS SDK once. Its requests to STS and SSO use kts's proxies and CAs, and its errors
 * are replaced, because they may quote a token, a response or a command line.
 */
import { asError } from '../../base/as-error.ts';
import { excerpt } from '../../base/excerpt.ts';
import { MAX_BYTES } from '../../runtime/net/http-client.ts';
import { HttpPool } from '../../runtime/net/http-pool.ts';
import { pause } from '../../runtime/scheduling/deadline.ts';
import { ObjectStoreError } from '../object-store.ts';
import type { awsProviders } from './aws-providers.ts';
import type { AwsSettings } from './aws-settings.ts';
import {
  type CredentialSearch,
  type Credentials,
  credentialsOf,
  isTransientStatus,
  REQUEST_TIMEOUT_MS,
  sourceError,
} from './credentials.ts';
import { textOf, xmlOf } from './xml.ts';

interface SdkRequest {
  readonly method: string;
  readonly protocol: string;
  readonly hostname: string;
  readonly port?: number;
  readonly path: string;
  readonly query: Record<string, string>;
  readonly headers: Record<string, string>;
  readonly body?: string | Uint8Array;
}

type Providers = typeof awsProviders;
type ClientConfig = ReturnType<Transport['clientConfig']>;
type CreateProvider = (providers: Providers, clientConfig: ClientConfig) => ReturnType<Providers['fromWebToken']>;

/** A `credential_process` may wait for a person to sign in. */
export const PROVIDER_TIMEOUT_MS = 120_000;
/** Without a logger, the SDK prints warnings to the console. */
export const SILENT = { debug() {}, info() {}, warn() {}, error() {} };
/** STS also responds with InvalidIdentityToken while it cannot fetch the identity provider's keys. */
const TRANSIENT = /Throttling|RequestLimitExceeded|IDPCommunicationError|InvalidIdentityToken/;
const RESPONSE_HEADERS = ['content-type', 'date', 'x-amzn-errortype'];

/** The SDK's request handler. */
class Transport {
  /** The error to report if the provider fails after the latest request. */
  failure: ObjectStoreError | undefined;
  readonly #source: string;
  readonly #settings: AwsSettings;
  readonly #pool: HttpPool;

  constructor(source: string, settings: AwsSettings) {
    this.#source = source;
    this.#settings = settings;
    this.#pool = new HttpPool(settings.caBundle());
  }

  /** The S3 client retries too. The second attempt lets the SDK correct its clock. */
  clientConfig() {
    const requestHandler = { handle: (request: SdkRequest) => this.#handle(request) };
    return { requestHandler, maxAttempts: 2, defaultsMode: 'standard', logger: SILENT } as const;
  }

  close(): void {
    this.#pool.close();
  }

  async #handle(request: SdkRequest) {
    const { method, protocol, hostname, port, path, query, headers } = request;
    const url = new URL(`${protocol}//${hostname}${port ? `:${port}` : ''}${path}`);
    url.search = String(new URLSearchParams(query));
    const proxy = this.#settings.proxyFor(url);
    const sent = request.body ? Buffer.from(request.body) : undefined;
    let body = Buffer.alloc(0);
    const receive = () => (chunk: Buffer) => {
      body = Buffer.concat([body, chunk]);
      if (body.length > MAX_BYTES) throw new Error(`the response is larger than ${MAX_BYTES} bytes`);
    };
    const timeouts = { stallMs: REQUEST_TIMEOUT_MS, timeoutMs: REQUEST_TIMEOUT_MS };
    const sending = this.#pool.send({ url, method, headers, body: sent, proxy, receive, ...timeouts });
    const { status, header } = await sending.catch(({ message, code }: NodeJS.ErrnoException) => {
      const route = proxy ? ` through the proxy ${proxy.host}:${proxy.port}` : '';
      this.failure = sourceError(this.#source, `${message || code} (${url.origin}${route})`, true);
      throw this.failure;
    });
    const token = new URLSearchParams(sent?.toString()).get('WebIdentityToken') ?? headers['x-amz-security-token'];
    this.failure = this.#responseFailure(status, String(body), header('x-amzn-errortype'), token?.trim());
    const known = RESPONSE_HEADERS.map((name) => [name, header(name)]).filter(([, value]) => value !== undefined);
    return { response: { statusCode: status, headers: Object.fromEntries(known), body } };
  }

  /** STS names its error in XML. The sign-in services name theirs in a header, which is `type`. */
  #responseFailure(status: number, text: string, type: string | undefined, token: string | undefined) {
    if (status === 200) return sourceError(this.#source, 'the response holds no valid credentials', true);
    const xml = xmlOf(text);
    const code = textOf(xml, 'Error', 'Code') ?? type?.split(':')[0] ?? `HTTP status ${status}`;
    const message = excerpt((textOf(xml, 'Error', 'Message') ?? '').replaceAll(token || '\0', '…'), 200);
    const mayPass = isTransientStatus(status) || TRANSIENT.test(code);
    const hint =
      type && !xml && !mayPass ? '; check the profile, and sign in again with aws sso login or aws login' : '';
    return sourceError(this.#source, `${excerpt(code)} ${message}`.trim() + hint, mayPass);
  }
}

/** Explains a failure that no request of the Transport has caused. The SDK distinguishes these only by their text. */
function providerFailure(source: string, error: unknown): ObjectStoreError {
  if (error instanceof ObjectStoreError) return error;
  const { name, message, statusCode } = asError(error) as Error & { statusCode?: number };
  if (message.startsWith('Command failed')) {
    return sourceError(source, 'its credential_process has failed; run that command to see why', false);
  }
  if (`${name} ${message}`.includes('SyntaxError')) {
    return sourceError(source, 'the response is not a JSON object', true);
  }
  const status = statusCode ?? Number(/responded with status: (\d+)/.exec(message)?.[1]);
  if (status) return sourceError(source, `HTTP status ${status}`, isTransientStatus(status));
  const isOutage = /^(?:\w*Error\b|Unable to connect|aborted)/.test(message);
  return sourceError(source, excerpt(message.replace(/\s+/g, ' '), 300), isOutage);
}

/** Each call creates its provider, so that CredentialCache alone decides when credentials are refreshed. */
export async function callProvider(
  source: string,
  context: CredentialSearch,
  create: CreateProvider,
): Promise<Credentials> {
  const { awsProviders } = await import('./aws-providers.ts');
  context.signal.throwIfAborted();
  const transport = new Transport(source, context.settings);
  const done = new AbortController();
  const signal = AbortSignal.any([context.signal, done.signal]);
  const provide = async () => awsProviders.withSignal(signal, create(awsProviders, transport.clientConfig()));
  try {
    const found = await Promise.race([
      provide().catch((error: unknown) => Promise.reject(transport.failure ?? providerFailure(source, error))),
      pause(context, PROVIDER_TIMEOUT_MS, { signal }),
    ]);
    if (!found)
      throw sourceError(
        source,
        `no result within ${PROVIDER_TIMEOUT_MS / 1000} s; check whether a credential_process waits for input`,
        false,
      );
    const { accessKeyId, secretAccessKey, sessionToken, expiration } = found;
    return credentialsOf(source, [accessKeyId, secretAccessKey, sessionToken, expiration?.toJSON()]);
  } finally {
    done.abort();
    transport.close();
  }
}
