/** A real S3 server, SeaweedFS, on loopback ports and with one bucket. `fetchSeaweed` in scripts finds its program. */
import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import fs from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import process from 'node:process';
import { setTimeout as sleep } from 'node:timers/promises';
import { AwsClient } from 'aws4fetch';
import { parseStoreUrl, type S3Location } from '../../src/object-store/store-location.ts';
import { freePortsInARow } from './free-port.ts';

const CREDENTIALS = { accessKeyId: 'test', secretAccessKey: 'testsecret' };
const PORTS = ['s3', 'master', 'volume', 'filer'].flatMap((part) => [`${part}.port`, `${part}.port.grpc`]);
const START_TIMEOUT_MS = 120_000;

export class Seaweed {
  readonly bucket = 'kts';
  readonly endpoint: string;
  /** The variables with which a child process finds the credentials. */
  readonly env = {
    AWS_ACCESS_KEY_ID: CREDENTIALS.accessKeyId,
    AWS_SECRET_ACCESS_KEY: CREDENTIALS.secretAccessKey,
    AWS_EC2_METADATA_DISABLED: 'true',
  };
  readonly #weed: string;
  readonly #port: number;
  readonly #directory = fs.mkdtempSync(join(tmpdir(), 'kts-seaweed-'));
  readonly #client = new AwsClient({ ...CREDENTIALS, service: 's3', region: 'us-east-1', retries: 0 });
  #child: ChildProcess | undefined;
  readonly #killAtExit = () => this.#child?.kill('SIGKILL');

  private constructor(weed: string, port: number) {
    this.#weed = weed;
    this.#port = port;
    this.endpoint = `http://127.0.0.1:${port}`;
    const credentials = [{ accessKey: CREDENTIALS.accessKeyId, secretKey: CREDENTIALS.secretAccessKey }];
    const identities = [{ name: 'test', credentials, actions: ['Admin', 'Read', 'Write', 'List'] }];
    fs.writeFileSync(join(this.#directory, 's3.json'), JSON.stringify({ identities }));
    process.on('exit', this.#killAtExit);
  }

  /** Uses eight consecutive ports, from `firstPort` on if it is given. */
  static async start(weed: string, firstPort?: number): Promise<Seaweed> {
    const seaweed = new Seaweed(weed, firstPort ?? (await freePortsInARow(PORTS.length)));
    await seaweed.restart().catch(async (error: unknown) => {
      await seaweed.close();
      throw error;
    });
    return seaweed;
  }

  /** Returns the store URL of a prefix in the bucket. */
  url(prefix = ''): string {
    return `s3://${this.bucket}/${prefix}?endpoint=${this.endpoint}`;
  }

  location(prefix = ''): S3Location {
    return { ...(parseStoreUrl(this.url(prefix)) as S3Location), credentials: CREDENTIALS };
  }

  /** Starts the server with its earlier data and ports, and resolves once it stores objects. */
  async restart(): Promise<void> {
    await this.stop();
    const [directory, logPath] = [this.#directory, join(this.#directory, 'weed.log')];
    const args = [
      ...['server', `-dir=${directory}`, '-ip=127.0.0.1', '-ip.bind=127.0.0.1', '-master.telemetry=false'],
      ...['-master.volumeSizeLimitMB=1024', '-volume.max=100', '-volume.minFreeSpace=0'],
      ...['-s3', `-s3.config=${join(directory, 's3.json')}`, '-s3.port.iceberg=0'],
      ...PORTS.map((name, i) => `-${name}=${this.#port + i}`),
    ];
    const log = fs.openSync(logPath, 'w');
    const child = spawn(this.#weed, args, { cwd: directory, stdio: ['ignore', log, log] });
    fs.closeSync(log);
    await once(child, 'spawn');
    this.#child = child;
    for (const deadline = Date.now() + START_TIMEOUT_MS; !(await this.#storesObjects()); await sleep(200)) {
      if (child.exitCode === null && Date.now() < deadline) continue;
      throw new Error(`SeaweedFS did not start:\n${fs.readFileSync(logPath, 'utf8').slice(-2000)}`);
    }
  }

  /** Kills the server, so that connections are refused. */
  async stop(): Promise<void> {
    const child = this.#child;
    this.#child = undefined;
    if (child?.kill('SIGKILL')) await once(child, 'exit');
  }

  /** Freezes the server, so that requests hang until `resume`. */
  pause(): void {
    this.#child?.kill('SIGSTOP');
  }

  resume(): void {
    this.#child?.kill('SIGCONT');
  }

  /** Returns the XML of a listing of the bucket, such as `uploads` or `list-type=2`. */
  async listing(query: string): Promise<string> {
    const response = await this.#client.fetch(`${this.endpoint}/${this.bucket}?${query}`);
    if (!response.ok) throw new Error(`SeaweedFS responded to ?${query} with status ${response.status}`);
    return response.text();
  }

  /** Stops the server and removes its data. */
  async close(): Promise<void> {
    await this.stop();
    process.off('exit', this.#killAtExit);
    fs.rmSync(this.#directory, { recursive: true, force: true });
  }

  async #storesObjects(): Promise<boolean> {
    const send = async (method: string, path: string, body: Buffer | null = null): Promise<boolean> => {
      const signal = AbortSignal.timeout(10_000);
      const response = await this.#client.fetch(`${this.endpoint}/${this.bucket}${path}`, { method, body, signal });
      await response.arrayBuffer();
      return response.ok;
    };
    try {
      await send('PUT', '');
      // The first write makes a new server add volumes, which holds up the next one until 15 s after its start.
      const write = () => send('PUT', '/ready', Buffer.alloc(100_000));
      return (await write()) && (await write()) && (await send('DELETE', '/ready'));
    } catch {
      return false;
    }
  }
}
