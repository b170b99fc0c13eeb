import { beforeEach, describe, expect, it } from 'vitest';
import { OnlyBrokerFallback } from '../../../src/client/cluster/only-broker.ts';
import type { Address } from '../../../src/network/address.ts';
import { LinkError } from '../../../src/network/client/link.ts';
import { nodeRuntime } from '../../../src/runtime/node/node-runtime.ts';
import { ManualTime } from '../../support/manual-time.ts';

const at = (host: string): Address => ({ host, port: 1 });

let brokers: Address[];
let errors: Record<string, Error>;
let attempts: string[];
let notices: string[];
let fallback: OnlyBrokerFallback;

const open = (host: string) =>
  fallback.open(at(host), 10_000, async (address, timeoutMs) => {
    attempts.push(`${address.host} ${timeoutMs}`);
    if (errors[address.host]) throw errors[address.host];
    return address.host;
  });

beforeEach(async () => {
  brokers = [];
  errors = { kafka: new Error('silent') };
  attempts = [];
  notices = [];
  const onAddressFallback = (...notice: string[]) => notices.push(notice.join(' '));
  fallback = new OnlyBrokerFallback({ ...nodeRuntime, clock: new ManualTime(), onAddressFallback }, () => brokers);
  await open('localhost');
  brokers = [at('kafka')];
});

describe("the fallback from the only broker's advertised address", () => {
  it('waits briefly, and only once', async () => {
    expect([await open('kafka'), await open('kafka')]).toEqual(['localhost', 'localhost']);
    expect(attempts.slice(1)).toEqual(['kafka 400', 'localhost 10000', 'localhost 10000']);
    expect(notices).toEqual(['kafka:1 localhost:1 silent']);
  });

  it('does not get around a rejected certificate', async () => {
    errors['kafka'] = new LinkError('wrong name', { isRefused: true });
    await expect(open('kafka')).rejects.toThrow('wrong name');
  });

  it('is not used for a broker that restarts after its address has worked', async () => {
    errors = {};
    await open('kafka');
    errors = { kafka: new Error('refused') };
    await expect(open('kafka')).rejects.toThrow('refused');
  });

  it('ends for good when a second broker appears', async () => {
    await open('kafka');
    brokers = [at('kafka'), at('second')];
    await expect(open('kafka')).rejects.toThrow('silent');
    brokers = [at('kafka')];
    await expect(open('kafka')).rejects.toThrow('silent');
  });

  it('reports the advertised address if the bootstrap address fails too', async () => {
    errors['localhost'] = new Error('gone');
    await expect(open('kafka')).rejects.toThrow('silent');
    expect(notices).toEqual([]);
  });
});
