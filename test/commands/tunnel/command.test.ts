/** `kts tunnel` in front of a broker with SASL_SSL whose advertised name does not resolve. */
import { randomBytes } from 'node:crypto';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import type { StopReason } from '../../../src/cli/command.ts';
import { connect } from '../../../src/entry/client.ts';
import { metadataRequest, metadataResponse } from '../../../src/protocol/messages/metadata.ts';
import { freePortsInARow } from '../../support/free-port.ts';
import {
  asProperties,
  type HiddenBroker,
  KEY_STORE,
  plainLogin,
  startHiddenBroker,
  TRUST,
} from '../../support/hidden-broker.ts';
import { RawConnection } from '../../support/raw-connection.ts';
import { runTool } from '../../support/run-tool.ts';

const SECURED = { 'security.protocol': 'SASL_SSL', ...TRUST, ...plainLogin() };

let node: HiddenBroker;

beforeAll(async () => {
  node = await startHiddenBroker({ protocol: 'SASL_SSL' });
});

afterAll(() => node.broker.stop());

async function startTunnel(properties: Record<string, string>, ...options: string[]) {
  const port = await freePortsInARow(2);
  const servers = options.includes('-b') ? [] : ['-b', node.address];
  const ready = Promise.withResolvers<unknown>();
  let stop = (_: StopReason) => {};
  const run = runTool(['tunnel', '--port', `${port}`, ...servers, ...asProperties(properties), ...options], {
    onOutput: ready.resolve,
    onStart: (given) => {
      stop = given;
    },
  });
  await Promise.race([ready.promise, run]);
  const end = () => {
    stop('SIGINT');
    return run;
  };
  return { port, address: `127.0.0.1:${port}`, end };
}

describe('kts tunnel', () => {
  it("finds out that the cluster requires SASL, and passes a client's own login through", async () => {
    const tunnel = await startTunnel({ 'security.protocol': 'SSL', ...TRUST });
    const sasl = { mechanism: 'plain', username: 'alice', password: 'secret' } as const;
    {
      await using client = connect({ bootstrapServers: tunnel.address, sasl });
      await client.producer().send({ topic: 'large', value: Buffer.alloc(500_000, 'x') });
      const consumer = client.consumer({ groupId: 'g', offsetReset: 'earliest' });
      consumer.subscribe(['large']);
      for await (const { value } of consumer) {
        expect(value?.equals(Buffer.alloc(500_000, 'x'))).toBe(true);
        break;
      }
    }
    const { stdout, stderr } = await tunnel.end();
    expect(stdout).toContain(`localhost:${tunnel.port} with security.protocol=SASL_PLAINTEXT`);
    expect(stderr).toContain(`127.0.0.1:${tunnel.port + 1} leads to ${node.advertised}`);
  });

  it('does not use the login of the client properties unasked', async () => {
    const tunnel = await startTunnel(SECURED);
    const anonymous = await RawConnection.open(tunnel.address);
    await expect(anonymous.send(metadataRequest, metadataResponse, 12, { topics: [] })).rejects.toThrow('lost');
    await tunnel.end();
  });

  it('logs in for its clients with --share-login, and says what that means', async () => {
    const tunnel = await startTunnel(SECURED, '--share-login');
    const client = await RawConnection.open(tunnel.address);
    const { brokers } = await client.send(metadataRequest, metadataResponse, 12, { topics: [] });
    expect(brokers).toMatchObject([{ host: '127.0.0.1', port: tunnel.port + 1 }]);
    expect((await tunnel.end()).stderr).toContain('every user of this machine');
    await client.closed;
  });

  it('delivers bulk records unchanged to several readers, whose buffers it reuses', async () => {
    const tunnel = await startTunnel({}, '-b', node.inside);
    const values = Array.from({ length: 20 }, () => randomBytes(900_000));
    {
      await using client = connect({ bootstrapServers: tunnel.address });
      const producer = client.producer();
      await Promise.all(values.map((value) => producer.send({ topic: 'bulk', partition: 0, value })));
      const read = async (groupId: string) => {
        const consumer = client.consumer({ groupId, offsetReset: 'earliest' });
        consumer.subscribe(['bulk']);
        for await (const { offset, value } of consumer) {
          expect(value?.equals(values[offset] as Buffer)).toBe(true);
          if (offset === values.length - 1) break;
        }
      };
      await Promise.all(['a', 'b', 'c'].map(read));
    }
    await tunnel.end();
  });

  it('does not start with a wrong shared password', async () => {
    const tunnel = await startTunnel({ ...SECURED, ...plainLogin('wrong') }, '--share-login');
    expect(await tunnel.end()).toMatchObject({ exitCode: 4, stdout: '' });
  });

  it('does not lend a client certificate without --share-login', async () => {
    const { exitCode, stderr } = await (await startTunnel({ ...SECURED, ...KEY_STORE })).end();
    expect([exitCode, stderr]).toEqual([2, expect.stringContaining('add --share-login')]);
  });

  it('names a port that is taken', async () => {
    const run = await runTool(['tunnel', '--port', `${node.port}`, '-b', node.inside]);
    expect(run.stderr).toContain(`cannot listen on port ${node.port}`);
  });
});
