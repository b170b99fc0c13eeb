/** Connection limits, dynamic configs and configs that prevent startup, on a full node. */
import { afterEach, describe, expect, it, onTestFinished, vi } from 'vitest';
import {
  incrementalAlterConfigsRequest,
  incrementalAlterConfigsResponse,
} from '../../src/protocol/messages/incremental-alter-configs.ts';
import { metadataRequest, metadataResponse } from '../../src/protocol/messages/metadata.ts';
import type { RawConnection } from '../support/raw-connection.ts';
import { Home } from './node-harness.ts';

const BROKER = 4;
let home: Home;

afterEach(() => home.remove());

async function alter(connection: RawConnection, name: string, value: string | null) {
  const configs = [{ name, configOperation: value === null ? 1 : 0, value }];
  const resource = { resourceType: BROKER, resourceName: '1', configs };
  const request = { resources: [resource], validateOnly: false };
  const response = await connection.send(incrementalAlterConfigsRequest, incrementalAlterConfigsResponse, 1, request);
  return response.responses[0];
}

const ask = (connection: RawConnection) =>
  connection.send(metadataRequest, metadataResponse, 12, { topics: [], allowAutoTopicCreation: false });

describe('a node at its connection limit', () => {
  it('queues clients but accepts inter-broker connections until the limit is raised', async () => {
    home = new Home({
      properties: {
        listeners: 'PLAINTEXT://127.0.0.1:0,INSIDE://127.0.0.1:0,CONTROLLER://127.0.0.1:0',
        'listener.security.protocol.map': 'PLAINTEXT:PLAINTEXT,INSIDE:PLAINTEXT,CONTROLLER:PLAINTEXT',
        'inter.broker.listener.name': 'INSIDE',
        'max.connections': '2',
        'listener.name.plaintext.max.connections': '1',
      },
    });
    const node = await home.start();
    const first = await node.connect();
    await ask(first);
    const second = ask(await node.connect());
    const inside = await node.connect(node.node.listeners.find(({ name }) => name === 'INSIDE')?.port);
    await ask(inside);
    expect(await Promise.race([second, 'waits'])).toBe('waits');
    expect(await alter(inside, 'max.connections', '5')).toMatchObject({ errorCode: 0 });
    expect(await alter(inside, 'listener.name.plaintext.max.connections', '2')).toMatchObject({ errorCode: 0 });
    expect((await second).brokers).toHaveLength(1);
    await ask(first);
  });
});

describe('a dynamic config', () => {
  it('is logged if it has no effect and rejected if it is invalid', async () => {
    home = new Home();
    const node = await home.start();
    const connection = await node.connect();
    expect(await alter(connection, 'num.io.threads', '9')).toMatchObject({ errorCode: 0 });
    const logged = /WARN Configs altered for broker 1 have no effect in kts: num\.io\.threads/;
    await vi.waitFor(() => expect(node.lines.some((line) => logged.test(line))).toBe(true), 30_000);
    expect(await alter(connection, 'listeners', 'PLAINTEXT://:1')).toMatchObject({
      errorCode: 42,
      errorMessage: expect.stringContaining('listeners cannot be altered while the node runs'),
    });
  });

  it('is logged again by a restarted node, unless it has been deleted', async () => {
    home = new Home();
    const connection = await (await home.start()).connect();
    await alter(connection, 'num.io.threads', '9');
    await alter(connection, 'background.threads', '11');
    await alter(connection, 'num.io.threads', null);
    // A clean stop would replace the history with a snapshot.
    const crashed = home.crashed();
    onTestFinished(() => crashed.remove());
    const node = await crashed.start();
    const logged = () => node.lines.filter((line) => line.includes('Configs altered'));
    await vi.waitFor(() => expect(logged()).toEqual([expect.stringContaining('in kts: background.threads (')]), 30_000);
  });
});

describe('a node configured with a third-party authorizer', () => {
  it('does not start and modifies nothing', async () => {
    home = new Home({ formatted: false });
    const started = home.start({ 'authorizer.class.name': 'com.example.Authorizer' });
    await expect(started).rejects.toThrow(/^authorizer\.class\.name=\S+ needs a Java plugin, which kts cannot load: /);
  });
});
