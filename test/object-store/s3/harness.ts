/** Opens S3 stores that see only the given variables, and never the machine's AWS settings or its metadata service. */
import { join } from 'node:path';
import { onTestFinished, vi } from 'vitest';
import { PROVIDER_TIMEOUT_MS } from '../../../src/object-store/s3/provider-call.ts';
import { S3Store } from '../../../src/object-store/s3/s3-store.ts';
import type { S3Location } from '../../../src/object-store/store-location.ts';
import { nodeRuntime } from '../../../src/runtime/node/node-runtime.ts';
import type { Runtime } from '../../../src/runtime/runtime.ts';
import { type MockOptions, S3Mock } from '../../support/s3-mock.ts';

export interface Setup {
  readonly env?: Readonly<Record<string, string>>;
  readonly homeDirectory?: string;
  readonly stallMs?: number;
  readonly clock?: Runtime['clock'];
  /** Receives the delay before each retry. The delays are skipped. */
  readonly delays?: number[];
}

export async function startMock(options?: MockOptions): Promise<S3Mock> {
  const mock = await S3Mock.start(options);
  onTestFinished(() => mock.close());
  return mock;
}

export function openStore(location: S3Location, setup: Setup = {}): S3Store {
  const { homeDirectory = join(import.meta.dirname, 'no-home'), stallMs = 60_000, clock = nodeRuntime.clock } = setup;
  const after = (delayMs: number, run: () => void) => {
    if (delayMs === PROVIDER_TIMEOUT_MS) return nodeRuntime.timers.after(delayMs, run);
    setup.delays?.push(delayMs);
    return nodeRuntime.timers.after(0, run);
  };
  const isMetadataMocked = setup.env?.['AWS_EC2_METADATA_SERVICE_ENDPOINT'] !== undefined;
  const env = { ...setup.env, AWS_EC2_METADATA_DISABLED: String(!isMetadataMocked) };
  // The SDK's providers read the variables of the process.
  for (const name of Object.keys(process.env)) if (name.startsWith('AWS_')) vi.stubEnv(name, undefined);
  for (const [name, value] of Object.entries(env)) if (name.startsWith('AWS_')) vi.stubEnv(name, value);
  vi.stubEnv('HOME', homeDirectory);
  const runtime = { ...nodeRuntime, clock, timers: { ...nodeRuntime.timers, after } };
  const store = new S3Store(location, runtime, { environment: { env, homeDirectory }, stallMs });
  onTestFinished(() => {
    store.close();
    vi.unstubAllEnvs();
  });
  return store;
}
