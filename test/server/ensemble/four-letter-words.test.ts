/** The four-letter words that probes and start scripts send to ZooKeeper's port. */
import net from 'node:net';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { fourLetterResponse, NO_QUORUM } from '../../../src/server/ensemble/four-letter-words.ts';
import { Home } from '../../server/node-harness.ts';

const home = new Home({
  properties: {
    listeners: 'PLAINTEXT://127.0.0.1:0,CONTROLLER://127.0.0.1:0,ZOOKEEPER://127.0.0.1:0',
    'controller.listener.names': 'CONTROLLER,ZOOKEEPER',
    'listener.security.protocol.map': 'PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT,ZOOKEEPER:PLAINTEXT',
  },
});
let ports: ReadonlyMap<string, number>;

beforeAll(async () => {
  const { node } = await home.start();
  ports = new Map(node.listeners.map(({ name, port }) => [name, port]));
});

afterAll(() => home.remove());

/** Sends a word and returns everything received until the node closes the connection. */
function ask(word: string, listener = 'ZOOKEEPER'): Promise<string> {
  return new Promise((resolve, reject) => {
    let response = '';
    const socket = net.connect(ports.get(listener) as number, '127.0.0.1', () => socket.write(word));
    socket.on('data', (bytes) => {
      response += bytes.toString();
    });
    socket.on('error', reject);
    socket.on('close', () => resolve(response));
  });
}

describe('the four-letter words', () => {
  it('report that the node is healthy', async () => {
    expect(await ask('ruok')).toBe('imok');
    expect(await ask('ruok\n')).toBe('imok');
    expect(await ask('isro')).toBe('rw');
  });

  it('report the role and statistics of the node', async () => {
    for (const word of ['srvr', 'stat']) expect(await ask(word)).toMatch(/^Mode: standalone$/m);
    expect(await ask('mntr')).toMatch(/^zk_server_state\tstandalone$/m);
    expect(await ask('conf')).toMatch(/^dataDir=\/.+$/m);
  });

  it('are accepted only on the ZOOKEEPER listener, and only if they are known', async () => {
    expect(await ask('ruok', 'PLAINTEXT')).toBe('');
    expect(await ask('kill')).toBe('');
  });

  it('report that the node is not serving while there is no leader', () => {
    const metrics = { connectionsOpen: 1, requests: 0, responses: 0 };
    const state = { ...NO_QUORUM, nodeId: 1, clientPort: 2181, dataDirectory: '/d', metrics, lacksVolume: () => false };
    const answers = ['ruok', 'isro', 'srvr'].map((word) => fourLetterResponse(word, () => state));
    expect(answers).toEqual(['imok', 'ro', 'This ZooKeeper instance is not currently serving requests\n']);
  });
});
