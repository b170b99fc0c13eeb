import { once } from 'node:events';
import net from 'node:net';
import { expect, it } from 'vitest';
import { nodeTimers } from '../../../src/runtime/node/node-timers.ts';
import { TurnQueue } from '../../../src/runtime/scheduling/turn-queue.ts';

it('lets other events run between steps that became ready together, and keeps their order', async () => {
  const turns = new TurnQueue(nodeTimers);
  const events: string[] = [];
  const step = async (name: string) => {
    await turns.take();
    events.push(name);
    process.nextTick(() => events.push('end of turn'));
  };
  await Promise.all(['a', 'b', 'c'].map(step));
  expect(events.slice(0, 5)).toEqual(['a', 'end of turn', 'b', 'end of turn', 'c']);
});

it('reads the input that arrived while a response was handled, before the next step', async () => {
  await using server = net.createServer().listen(0, '127.0.0.1');
  await once(server, 'listening');
  const client = net.connect((server.address() as net.AddressInfo).port, '127.0.0.1');
  const [peer] = await once(server, 'connection');
  const events: string[] = [];
  peer.on('data', () => events.push('input'));
  peer.write('response');
  await once(client, 'data');
  client.write('key');
  await new TurnQueue(nodeTimers).take();
  events.push('step');
  client.destroy();
  peer.destroy();
  expect(events).toEqual(['input', 'step']);
});
