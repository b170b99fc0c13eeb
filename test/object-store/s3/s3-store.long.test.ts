import { randomBytes } from 'node:crypto';
import { once } from 'node:events';
import http from 'node:http';
import net, { type AddressInfo } from 'node:net';
import { setTimeout as sleep } from 'node:timers/promises';
import { describe, expect, it, onTestFinished } from 'vitest';
import { checkStore } from '../../../src/object-store/check-store.ts';
import { nodeClock, nodeRandom } from '../../../src/runtime/node/node-time.ts';
import { certificate, certificatePath } from '../../support/certificates/certificates.ts';
import { errorReply, type Fault, type Operation } from '../../support/s3-mock.ts';
import { failureOf, keysOf, MIB, storeContract } from '../store-contract.ts';
import { openStore, type Setup, startMock } from './harness.ts';

const X = Buffer.from('0123456789');
const LARGE = randomBytes(8 * MIB + 1);

async function start(setup?: Setup) {
  const mock = await startMock();
  const count = (operation: Operation) => mock.requests.filter((request) => request.operation === operation).length;
  return { mock, store: openStore(mock.location(), setup), count };
}

describe('the contract', () =>
  storeContract(async () => {
    const mock = await startMock();
    mock.pageSize = 2;
    return openStore(mock.location('a prefix/'));
  }));

describe('retries', () => {
  it.each<Fault>([
    'reset',
    'lose-response',
    'flip-bit',
    errorReply(500, 'InternalError'),
    errorReply(400, 'RequestTimeout'),
  ])('repeats a put after %j', async (fault) => {
    const { mock, store, count } = await start();
    mock.failNext('put', fault);
    await store.put('a', X);
    expect([mock.objects.get('a'), count('put')]).toEqual([X, 2]);
  });

  it('repeats a read that was cut off or has another range', async () => {
    const { mock, store } = await start();
    mock.objects.set('a', X);
    mock.failNext('get', 'truncate', { status: 206, headers: { 'content-range': 'bytes 0-3/10' }, body: '0123' });
    const target = Buffer.alloc(4);
    await store.read('a', target, 4);
    expect(String(target)).toBe('4567');
    mock.failNext('get', 'truncate');
    expect(await store.get('a', 10)).toEqual(X);
  });

  it('backs off when it is throttled, and gives up in the end', async () => {
    const delays: number[] = [];
    const { mock, store } = await start({ delays });
    mock.fault = () => errorReply(503, 'SlowDown', 'Please reduce your request rate.');
    expect(await failureOf(store.remove('a'))).toBe(
      'unavailable: cannot remove s3://bucket/a: SlowDown (Please reduce your request rate)',
    );
    const expected = [250, 500, 1000, 2000, 3000, 3000, 3000];
    expect(delays.map((delay, i) => Math.round(delay / (expected[i] ?? 0)))).toEqual(expected.map(() => 1));
  });

  it('gives up on a service that hangs after two long attempts', async () => {
    let elapsedMs = 0;
    const { mock, store } = await start({
      stallMs: 20,
      clock: { ...nodeClock, monotonicMs: () => (elapsedMs += 20_000) },
    });
    mock.fault = () => 'hang';
    expect(await failureOf(store.get('a', 1))).toMatch(
      /^unavailable: cannot read s3:\/\/bucket\/a at http.*no response within/,
    );
    expect(mock.requests.length).toBeLessThanOrEqual(2);
  });

  it('completes an upload whose progress a slow link hides for longer than the timeout', async () => {
    const { mock, store } = await start({ stallMs: 10 });
    mock.fault = () => sleep(100, undefined);
    await expect(store.put('a', LARGE.subarray(0, MIB))).resolves.toBeUndefined();
  });

  it('rejects a request that hangs when the store closes', async () => {
    const { mock, store } = await start();
    mock.fault = () => {
      store.close();
      return 'hang';
    };
    expect(await failureOf(store.get('a', 1))).toMatch(/^unavailable: .*closed/);
  });

  it('keeps its connection', async () => {
    const { mock, store } = await start();
    await checkStore(store, nodeRandom);
    expect(mock.connections).toBe(1);
  });

  it("adopts the bucket's region and the service's clock", async () => {
    const { mock, store, count } = await start();
    Object.assign(mock, { region: 'eu-north-1', clockOffsetMs: -3_600_000 });
    await store.put('a', X);
    await store.put('b', X);
    expect(count('put')).toBe(4);
  });
});

describe('multipart uploads', () => {
  it.each<[Operation, Fault]>([
    ['create', 'lose-response'],
    ['part', 'flip-bit'],
    ['complete', errorReply(200, 'InternalError')],
    ['complete', { status: 200, body: '   ' }],
    ['complete', 'lose-response'],
  ])('survives a fault in %s: %j', async (operation, fault) => {
    const { mock, store } = await start();
    mock.failNext(operation, fault);
    await store.put('a', LARGE);
    expect(mock.objects.get('a')?.equals(LARGE)).toBe(true);
    expect(mock.uploads.size).toBe(0);
  });

  it('does not take an older object of the same size for its own', async () => {
    const { mock, store } = await start();
    await store.put('a', LARGE);
    mock.failNext('complete', errorReply(404, 'NoSuchUpload'));
    expect(await failureOf(store.put('a', LARGE))).toMatch(/^unavailable: .*NoSuchUpload/);
  });

  it('aborts an upload that fails', async () => {
    const { mock, store } = await start();
    mock.failNext('part', errorReply(403, 'AccessDenied'));
    expect(await failureOf(store.put('a', LARGE))).toMatch(/^rejected: /);
    expect([mock.uploads.size, mock.objects.size]).toEqual([0, 0]);
  });

  it('shares four buffers between all uploads', async () => {
    const { store } = await start();
    const buffers = new Set<unknown>();
    const read = async (target: Uint8Array) => void buffers.add(target.buffer);
    await Promise.all(Array.from({ length: 12 }, (_, i) => store.put(`k${i}`, { size: i < 2 ? 9 * MIB : 100, read })));
    expect(buffers.size).toBe(4);
  });

  it('aborts abandoned uploads on every page', async () => {
    const { mock, store } = await start();
    mock.pageSize = 2;
    for (const [id, key] of ['p/a b', 'p/a b', 'p/a b', 'p/c', 'p/d', 'q'].entries()) {
      mock.uploads.set(String(id), { key, parts: new Map(), metadata: {} });
    }
    await store.abortUploads('p/');
    expect([...mock.uploads.keys()]).toEqual(['5']);
  });

  it('aborts abandoned uploads on a service that lists them only by key', async () => {
    const { mock, store } = await start();
    mock.listsUploadsByKey = true;
    for (const key of ['a.log', 'a.indexes', 'b.log']) mock.uploads.set(key, { key, parts: new Map(), metadata: {} });
    await store.abortUploads('a', ['.log', '.indexes']);
    expect([...mock.uploads.keys()]).toEqual(['b.log']);
  });
});

describe('errors', () => {
  it('explains that Alibaba Cloud OSS rejects path-style access', async () => {
    const { mock, store } = await start();
    mock.failNext('put', errorReply(403, 'SecondLevelDomainForbidden'));
    await expect(store.put('a', X)).rejects.toThrow('path-style=false');
  });

  it.each<[Operation, Fault, RegExp]>([
    ['put', errorReply(403, 'AccessDenied'), /allow s3:PutObject for the credentials from the configuration/],
    ['get', errorReply(403, 'AccessDenied'), /allow s3:GetObject /],
    ['list', errorReply(403, 'AccessDenied'), /allow s3:ListBucket /],
    ['list-uploads', errorReply(403, 'AccessDenied'), /allow s3:ListBucketMultipartUploads /],
    ['delete', errorReply(403, 'AccessDenied'), /allow s3:DeleteObject /],
    ['get', 'ignore-range', /ignores the Range header/],
    ['get', errorReply(404, 'NoSuchKey'), /read-after-write/],
    ['put', errorReply(301, 'PermanentRedirect'), /set the bucket's region/],
    ['put', { status: 404, body: '<html>nginx</html>' }, /HTTP status 404; check that http.* is an S3 endpoint/],
    ['put', { status: 200, body: 'welcome' }, /no ETag/],
  ])('the check explains a fault in %s: %j', async (operation, fault, message) => {
    const { mock, store } = await start();
    mock.failNext(operation, fault);
    const failure = await failureOf(checkStore(store, nodeRandom));
    expect(failure).toMatch(/^rejected: /);
    expect(failure).toMatch(message);
  });

  it('does not take a missing bucket for a missing object', async () => {
    const store = openStore({ ...(await startMock()).location(), bucket: 'other' });
    for (const call of [
      () => store.sizeOf('a'),
      () => store.get('a', 1),
      () => store.remove('a'),
      () => keysOf(store),
    ]) {
      expect(await failureOf(call())).toMatch(/^rejected: .*NoSuchBucket.*create the bucket/);
    }
  });

  it.each([
    '<ListBucketResult><Contents><Key>a</Key><Size>1</Size></Contents>',
    '<ListBucketResult><IsTruncated>true</IsTruncated></ListBucketResult>',
    '<html/>',
  ])('does not take %s for a complete list', async (body) => {
    const { mock, store } = await start();
    mock.fault = () => ({ status: 200, body });
    expect(await failureOf(keysOf(store))).toMatch(/^unavailable: /);
  });

  it('never writes past the target', async () => {
    const { mock, store } = await start();
    mock.fault = () => ({ status: 206, headers: { 'content-range': 'bytes 0-1/10' }, body: X });
    expect(await failureOf(store.read('a', Buffer.alloc(2), 0))).toMatch(/^unavailable: .*longer than its range/);
  });

  it('removes a secret from the message of the service', async () => {
    const { mock, store } = await start();
    mock.fault = () => errorReply(400, 'InvalidArgument', 'bad\nmock-secret');
    expect(await failureOf(store.get('a', 1))).toBe('rejected: cannot read s3://bucket/a: InvalidArgument (bad\\n…)');
  });
});

describe('TLS and proxies', () => {
  const AWS_CA_BUNDLE = certificatePath('authority.pem');

  /** A proxy that connects every tunnel to the mock, whichever host it names. */
  async function startProxy(endpoint: string) {
    const tunnels: string[] = [];
    const proxy = http.createServer().on('connect', ({ url, headers }, socket) => {
      tunnels.push(`${url} ${atob(headers['proxy-authorization']?.slice(6) ?? '')}`.trim());
      const target = net.connect(Number(new URL(endpoint).port), '127.0.0.1');
      socket.write('HTTP/1.1 200 OK\r\n\r\n');
      for (const side of [socket, target]) side.on('error', () => {});
      socket.pipe(target).pipe(socket);
    });
    await once(proxy.listen(0, '127.0.0.1'), 'listening');
    onTestFinished(() => void proxy.close());
    return { tunnels, address: `127.0.0.1:${(proxy.address() as AddressInfo).port}` };
  }

  it('trusts the CA in AWS_CA_BUNDLE and no unknown one', async () => {
    const mock = await startMock({ tls: certificate('node') });
    await openStore(mock.location(), { env: { AWS_CA_BUNDLE } }).put('a', LARGE);
    expect(await failureOf(openStore(mock.location()).get('a', 1))).toMatch(/^rejected: .*AWS_CA_BUNDLE/);
  });

  it('tunnels through HTTPS_PROXY, and verifies the name of the host', async () => {
    const mock = await startMock({ tls: certificate('node') });
    const { tunnels, address } = await startProxy(mock.endpoint);
    const env = { AWS_CA_BUNDLE, HTTPS_PROXY: `http://user:p%40ss@${address}` };
    const failure = await failureOf(
      openStore({ ...mock.location(), endpoint: 'https://s3.test' }, { env }).get('a', 1),
    );
    expect(failure).toMatch(/^rejected: .*through the proxy 127.* does not match/);
    expect(tunnels).toEqual(['s3.test:443 user:p@ss']);
  });

  it('sends plain requests to HTTP_PROXY, with the bucket in the host name if asked', async () => {
    const mock = await startMock();
    const location = { ...mock.location(), endpoint: 'http://s3.test', isPathStyle: false };
    await checkStore(openStore(location, { env: { HTTP_PROXY: mock.endpoint } }), nodeRandom);
    expect(mock.requests[0]?.headers.host).toBe('bucket.s3.test');
  });
});
