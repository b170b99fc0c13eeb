/** A command gives up on an unreachable advertised address, but not on a broker that is merely down. */
import { beforeEach, describe, expect, it } from 'vitest';
import { AdvertisedListenerCheck } from '../../../src/cli/connection/advertised-listener-check.ts';
import type { ClusterClient } from '../../../src/client/cluster/cluster-client.ts';
import { LinkError } from '../../../src/network/client/link.ts';
import { ManualTime } from '../../support/manual-time.ts';
import { commandContext } from '../../support/run-tool.ts';

let time: ManualTime;
let given: Error[];

beforeEach(() => {
  time = new ManualTime();
  given = [];
});

function watchOf(bootstrap: string, named: readonly string[], reachable: readonly string[], code: string) {
  const context = commandContext({ runtime: { clock: time } });
  const watch = new AdvertisedListenerCheck(context, bootstrap, (error) => given.push(error));
  const address = (text: string) => ({ host: text.replace(/:\d+$/, ''), port: Number(/\d+$/.exec(text)?.[0]) });
  watch.cluster = {
    settings: {},
    metadata: { brokers: named.map((text, id) => ({ id, rack: null, ...address(text) })) },
  } as unknown as ClusterClient;
  return (text: string, sleepMs = 0, speaks?: string) => {
    time.sleep(sleepMs);
    const failure =
      speaks === undefined
        ? Object.assign(new Error(code), { code })
        : new LinkError(`it speaks ${speaks}`, { speaks });
    const error = reachable.includes(text) ? null : failure;
    watch.onAttempt({ address: address(text), error });
  };
}

describe('an advertised address', () => {
  it('fails quickly if its host name is unknown', () => {
    const connect = watchOf('127.0.0.1:1', ['inside:2'], ['127.0.0.1:1'], 'ENOTFOUND');
    connect('127.0.0.1:1');
    connect('inside:2');
    expect(given).toEqual([]);
    connect('inside:2', 1_000);
    expect(given[0]?.message).toBe(
      '127.0.0.1:1 responds, but advertises the address inside:2, which cannot be reached from here: unknown host',
    );
    expect(given[0]).toMatchObject({ exitCode: 5, hint: expect.stringContaining('advertised.listeners') });
  });

  it('gets more time if it refuses connections, because the broker may be starting', () => {
    const connect = watchOf('10.0.0.1:1', ['127.0.0.1:2'], ['10.0.0.1:1'], 'ECONNREFUSED');
    connect('10.0.0.1:1');
    connect('127.0.0.1:2');
    connect('127.0.0.1:2', 2_000);
    expect(given).toEqual([]);
    connect('127.0.0.1:2', 3_000);
    expect(given[0]).toMatchObject({ hint: expect.stringContaining('a loopback address') });
  });

  it.each([
    ['another named address works', '127.0.0.1:1', ['a:1', 'b:1'], ['127.0.0.1:1', 'a:1'], ['127.0.0.1:1', 'a:1']],
    ['the bootstrap address is a named one', 'a:1', ['a:1', 'b:1'], ['a:1'], ['a:1']],
    ['nobody has answered at all', '127.0.0.1:1', ['b:1'], [], ['127.0.0.1:1']],
    ['it is no longer named', '127.0.0.1:1', ['a:1'], ['127.0.0.1:1'], ['127.0.0.1:1']],
  ])('does not fail the command when %s', (_, bootstrap, named, reachable, first) => {
    const connect = watchOf(bootstrap, named, reachable, 'ENOTFOUND');
    for (const address of first) connect(address);
    connect('b:1');
    connect('b:1', 60_000);
    expect(given).toEqual([]);
  });
});

describe('an address that speaks another protocol', () => {
  it('fails immediately, and the error names the protocol', () => {
    const connect = watchOf('a:1', [], [], '');
    connect('a:1', 0, 'TLS');
    expect(given[0]).toMatchObject({
      message: 'a:1 is not a plaintext Kafka listener: it speaks TLS',
      exitCode: 5,
      hint: expect.stringContaining('security.protocol=SSL'),
    });
  });

  it('is skipped while another bootstrap server may still work', () => {
    const connect = watchOf('a:1,b:1', [], ['b:1'], '');
    connect('a:1', 0, 'TLS');
    connect('b:1');
    connect('a:1', 60_000, 'TLS');
    expect(given).toEqual([]);
  });
});
