/**
 * An S3 server in this process, with one bucket in memory and faults on demand. It checks signatures with code of its
 * own, as well as the region, the time and Content-MD5.
 */
import { createHash, createHmac, randomUUID } from 'node:crypto';
import { once } from 'node:events';
import http from 'node:http';
import https from 'node:https';
import type { AddressInfo } from 'node:net';
import { buffer } from 'node:stream/consumers';
import { setTimeout as sleep } from 'node:timers/promises';
import type { S3Location } from '../../src/object-store/store-location.ts';

export type Operation = 'get' | 'put' | 'delete' | 'list' | 'create' | 'part' | 'complete' | 'abort' | 'list-uploads';

export interface MockRequest {
  readonly operation: Operation;
  readonly key: string;
  readonly query: URLSearchParams;
  readonly headers: http.IncomingHttpHeaders;
}

export interface Reply {
  readonly status: number;
  readonly headers?: Readonly<Record<string, string>>;
  readonly body?: Buffer | string;
}

/**
 * `reset` and `hang` do not perform the request. `lose-response` performs it and then resets the connection, `truncate`
 * sends half of the response, and `flip-bit` changes the request's body on its way. A Reply is sent as it is.
 */
export type Fault = 'reset' | 'hang' | 'lose-response' | 'truncate' | 'flip-bit' | 'ignore-range' | Reply;

export interface MockOptions {
  /** Added to each request. */
  readonly latencyMs?: number;
  readonly port?: number;
  readonly tls?: { readonly cert: string; readonly key?: string };
}

interface Upload {
  readonly key: string;
  readonly metadata: Record<string, string>;
  readonly parts: Map<number, { readonly body: Buffer; readonly etag: string }>;
}

const MIN_PART_BYTES = 5 * 1024 * 1024;
const ESCAPED = /[!'()*]/g;
const encode = (text: string) =>
  encodeURIComponent(text).replace(ESCAPED, (one) => `%${one.charCodeAt(0).toString(16).toUpperCase()}`);
const encodeKey = (key: string) => encode(key).replaceAll('%20', '+').replaceAll('%2F', '/');
const tag = (name: string, ...content: readonly unknown[]) => `<${name}>${content.join('')}</${name}>`;
const document = (name: string, ...content: readonly unknown[]): Reply => ({
  status: 200,
  body: `<?xml version="1.0" encoding="UTF-8"?>\n${tag(name, ...content)}`,
});

export function errorReply(status: number, code: string, message = code): Reply {
  return { ...document('Error', tag('Code', code), tag('Message', message)), status };
}

function operationOf(method: string | undefined, key: string, query: URLSearchParams): Operation {
  if (query.has('uploads')) return key === '' ? 'list-uploads' : 'create';
  if (query.has('uploadId')) return method === 'PUT' ? 'part' : method === 'POST' ? 'complete' : 'abort';
  return key === '' ? 'list' : (method?.toLowerCase() as Operation);
}

export class S3Mock {
  readonly bucket = 'bucket';
  readonly objects = new Map<string, Buffer>();
  readonly uploads = new Map<string, Upload>();
  readonly requests: MockRequest[] = [];
  /** The accepted credentials by access key id. */
  readonly accounts = new Map<string, { secret: string; token?: string }>([['mock-id', { secret: 'mock-secret' }]]);
  /** The variables with which a process finds the credentials. */
  readonly env = {
    AWS_ACCESS_KEY_ID: 'mock-id',
    AWS_SECRET_ACCESS_KEY: 'mock-secret',
    AWS_EC2_METADATA_DISABLED: 'true',
  };
  /** Chooses the fault of a request that is authorized. It may also delay the request. */
  fault: (request: MockRequest) => Fault | undefined | Promise<Fault | undefined> = () => undefined;
  latencyMs: number;
  region = 'us-east-1';
  clockOffsetMs = 0;
  pageSize = 1000;
  /** Backblaze B2 rejects `If-None-Match` with status 501, and Alibaba Cloud OSS with 400. */
  conditionalWrites: 'supported' | 'ignored' | 400 | 501 = 'supported';
  /** MinIO takes the prefix in a request for uploads as a whole key. */
  listsUploadsByKey = false;
  connections = 0;
  endpoint = '';
  readonly #metadata = new Map<string, Record<string, string>>();
  readonly #server: http.Server;

  private constructor({ latencyMs = 0, tls }: MockOptions) {
    this.latencyMs = latencyMs;
    const serve: http.RequestListener = (request, response) =>
      void this.#serve(request, response).catch(() => response.destroy());
    this.#server = tls ? https.createServer(tls, serve) : http.createServer(serve);
    this.#server.on('connection', () => this.connections++);
  }

  static async start(options: MockOptions = {}): Promise<S3Mock> {
    const mock = new S3Mock(options);
    await once(mock.#server.listen(options.port ?? 0, '127.0.0.1'), 'listening');
    mock.endpoint = `${options.tls ? 'https' : 'http'}://127.0.0.1:${(mock.#server.address() as AddressInfo).port}`;
    return mock;
  }

  url(prefix = ''): string {
    return `s3://${this.bucket}/${prefix}?endpoint=${this.endpoint}`;
  }

  location(prefix = ''): S3Location {
    const credentials = { accessKeyId: 'mock-id', secretAccessKey: 'mock-secret' };
    return { kind: 's3', bucket: this.bucket, prefix, endpoint: this.endpoint, credentials };
  }

  /** Applies the faults to the next requests of this operation, one each. */
  failNext(operation: Operation, ...faults: Fault[]): void {
    this.fault = (request) => (request.operation === operation ? faults.shift() : undefined);
  }

  async close(): Promise<void> {
    const closed = new Promise((resolve) => this.#server.close(resolve));
    this.#server.closeAllConnections();
    await closed;
  }

  async #serve(incoming: http.IncomingMessage, response: http.ServerResponse): Promise<void> {
    const url = new URL(incoming.url ?? '', this.endpoint);
    const isInHost = incoming.headers.host?.startsWith(`${this.bucket}.`);
    const [, bucket, ...path] = `${isInHost ? `/${this.bucket}` : ''}${url.pathname}`.split('/');
    const [key, query] = [decodeURIComponent(path.join('/').replaceAll('+', ' ')), url.searchParams];
    const request = { operation: operationOf(incoming.method, key, query), key, query, headers: incoming.headers };
    this.requests.push(request);
    const body = await buffer(incoming);
    if (this.latencyMs > 0) await sleep(this.latencyMs);
    const denial =
      this.#denial(incoming, url) ?? (bucket === this.bucket ? undefined : errorReply(404, 'NoSuchBucket'));
    const fault = denial ?? (await this.fault(request));
    if (fault === 'hang') return;
    if (fault === 'reset') return void response.destroy();
    if (fault === 'flip-bit') body.writeUInt8(body.readUInt8(0) ^ 1);
    if (fault === 'ignore-range') delete incoming.headers.range;
    const reply = typeof fault === 'object' ? fault : this.#perform(request, body);
    if (fault === 'lose-response') return void response.destroy();
    const content = typeof reply.body === 'object' ? reply.body : Buffer.from(reply.body ?? '');
    const date = new Date(Date.now() + this.clockOffsetMs).toUTCString();
    response.writeHead(reply.status, { date, 'content-length': content.length, ...reply.headers });
    if (fault === 'truncate') response.write(content.subarray(0, content.length >> 1), () => response.destroy());
    else response.end(content);
  }

  #denial({ method, headers }: http.IncomingMessage, url: URL): Reply | undefined {
    const fields = /Credential=([^/]+)\/(.*), ?SignedHeaders=(.*), ?Signature=(\w+)/.exec(headers.authorization ?? '');
    const [, id = '', scope = '', signed = '', signature] = fields ?? [];
    const account = this.accounts.get(id);
    if (account === undefined) return errorReply(403, 'InvalidAccessKeyId');
    if (account.token !== headers['x-amz-security-token']) return errorReply(400, 'ExpiredToken');
    if (scope.split('/')[1] !== this.region) {
      return { ...errorReply(301, 'PermanentRedirect'), headers: { 'x-amz-bucket-region': this.region } };
    }
    const time = String(headers['x-amz-date']);
    const signedAtMs = Date.parse(time.replace(/(....)(..)(..T..)(..)/, '$1-$2-$3:$4:'));
    if (Math.abs(Date.now() + this.clockOffsetMs - signedAtMs) > 15 * 60_000)
      return errorReply(403, 'RequestTimeTooSkewed');
    const pairs = [...url.searchParams].sort(([a], [b]) => (a < b ? -1 : 1)).map((pair) => pair.map(encode).join('='));
    const lines = signed.split(';').map((name) => `${name}:${headers[name]}\n`);
    const canonical = [method, url.pathname, pairs.join('&'), lines.join(''), signed, headers['x-amz-content-sha256']];
    const text = ['AWS4-HMAC-SHA256', time, scope, createHash('sha256').update(canonical.join('\n')).digest('hex')];
    let digest = Buffer.from(`AWS4${account.secret}`);
    for (const part of [...scope.split('/'), text.join('\n')])
      digest = createHmac('sha256', digest).update(part).digest();
    return digest.toString('hex') === signature ? undefined : errorReply(403, 'SignatureDoesNotMatch');
  }

  #perform(request: MockRequest, body: Buffer): Reply {
    const { operation, key, query, headers } = request;
    if (operation === 'get') return this.#get(key, headers.range);
    if (operation === 'list' || operation === 'list-uploads') return this.#list(request);
    if (operation === 'delete') {
      this.objects.delete(key);
      return { status: 204 };
    }
    if (operation === 'create') {
      const id = `${randomUUID()}+/=`;
      const metadata = Object.entries(headers).filter(([name]) => name.startsWith('x-amz-meta-'));
      this.uploads.set(id, { key, parts: new Map(), metadata: Object.fromEntries(metadata) as Upload['metadata'] });
      return document('InitiateMultipartUploadResult', tag('UploadId', id));
    }
    const id = query.get('uploadId') ?? '';
    const upload = this.uploads.get(id);
    if (operation !== 'put' && upload?.key !== key) return errorReply(404, 'NoSuchUpload');
    if (operation === 'complete') return this.#complete(id, upload as Upload, String(body));
    if (operation === 'abort') return { status: this.uploads.delete(id) ? 204 : 404 };
    const md5 = createHash('md5').update(body).digest();
    if (headers['content-md5'] !== md5.toString('base64')) return errorReply(400, 'BadDigest');
    const condition = headers['if-none-match'] === '*' ? this.conditionalWrites : 'ignored';
    if (typeof condition === 'number') return errorReply(condition, 'NotImplemented');
    if (condition === 'supported' && this.objects.has(key)) return errorReply(412, 'PreconditionFailed');
    const etag = `"${md5.toString('hex')}"`;
    if (upload === undefined) this.#store(key, body, {});
    else upload.parts.set(Number(query.get('partNumber')), { body, etag });
    return { status: 200, headers: { etag } };
  }

  #store(key: string, body: Buffer, metadata: Upload['metadata']): void {
    this.objects.set(key, body);
    this.#metadata.set(key, metadata);
  }

  #get(key: string, range: string | undefined): Reply {
    const body = this.objects.get(key);
    if (body === undefined) return errorReply(404, 'NoSuchKey');
    const headers = this.#metadata.get(key) ?? {};
    if (range === undefined) return { status: 200, headers, body };
    const [first = 0, last = 0] = range.match(/\d+/g)?.map(Number) ?? [];
    if (first >= body.length) return errorReply(416, 'InvalidRange');
    const part = body.subarray(first, last + 1);
    const contentRange = `bytes ${first}-${first + part.length - 1}/${body.length}`;
    return { status: 206, headers: { ...headers, 'content-range': contentRange }, body: part };
  }

  #complete(id: string, { key, parts, metadata }: Upload, text: string): Reply {
    const bodies: Buffer[] = [];
    for (const [, number, etag] of text.matchAll(/<PartNumber>(\d+)<\/PartNumber><ETag>(.*?)<\/ETag>/g)) {
      const part = parts.get(Number(number));
      if (part === undefined || part.etag !== etag) return errorReply(400, 'InvalidPart');
      bodies.push(part.body);
    }
    if (bodies.slice(0, -1).some(({ length }) => length < MIN_PART_BYTES)) return errorReply(400, 'EntityTooSmall');
    this.#store(key, Buffer.concat(bodies), metadata);
    this.uploads.delete(id);
    const { body } = document('CompleteMultipartUploadResult', tag('Key', encodeKey(key)));
    return { status: 200, body: `  \n${body}` };
  }

  #list({ operation, query }: MockRequest): Reply {
    const isUploads = operation === 'list-uploads';
    const all = isUploads
      ? [...this.uploads].map(([id, { key }]) => ({ key, id, field: tag('UploadId', id) }))
      : [...this.objects].map(([key, { length }]) => ({ key, id: '', field: tag('Size', length) }));
    const orderOf = ({ key, id }: { key: string; id: string }) => Buffer.from(`${key}\0${id}`);
    const after = isUploads
      ? orderOf({ key: query.get('key-marker') ?? '', id: query.get('upload-id-marker') ?? '' })
      : Buffer.from(query.get('continuation-token') ?? '', 'base64');
    const rest = all
      .filter((entry) => entry.key.startsWith(query.get('prefix') ?? '') && orderOf(entry).compare(after) > 0)
      .filter(({ key }) => !(isUploads && this.listsUploadsByKey) || key === query.get('prefix'))
      .sort((a, b) => orderOf(a).compare(orderOf(b)));
    const page = rest.slice(0, this.pageSize);
    const last = page.at(-1) ?? { key: '', id: '' };
    return document(
      isUploads ? 'ListMultipartUploadsResult' : 'ListBucketResult',
      ...[tag('EncodingType', 'url'), tag('IsTruncated', rest.length > page.length)],
      ...(isUploads
        ? [tag('NextKeyMarker', encodeKey(last.key)), tag('NextUploadIdMarker', last.id)]
        : [tag('NextContinuationToken', orderOf(last).toString('base64'))]),
      ...page.map(({ key, field }) => tag(isUploads ? 'Upload' : 'Contents', tag('Key', encodeKey(key)), field)),
    );
  }
}
