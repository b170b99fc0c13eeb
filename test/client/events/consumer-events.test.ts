/** The logs, events and counters of consumers. */
import { subscribe, unsubscribe } from 'node:diagnostics_channel';
import { afterEach, describe, expect, it } from 'vitest';
import { ClusterClient } from '../../../src/client/cluster/cluster-client.ts';
import { Consumer } from '../../../src/client/consumer/consumer.ts';
import type { ConsumerSettings } from '../../../src/client/consumer/settings.ts';
import type { EventName } from '../../../src/client/events/channels.ts';
import { Producer } from '../../../src/client/producer/producer.ts';
import { FakeCluster } from '../support/fake-cluster.ts';

const ends: (() => void)[] = [];

afterEach(() => {
  for (const end of ends.splice(0)) end();
});

function start(settings: Partial<ConsumerSettings> = {}) {
  const cluster = new FakeCluster();
  const lines: string[] = [];
  const say = (message: string) => lines.push(message);
  const view = new ClusterClient({
    runtime: cluster.runtime,
    openLink: cluster.openLink,
    settings: { bootstrapServers: 'b1:9092' },
    logger: { debug: () => undefined, info: say, warn: say, error: say },
  });
  const consumer = new Consumer(view, { offsetReset: 'earliest', ...settings });
  ends.push(() => consumer.abort());
  const fill = async (...values: string[]) => {
    const producer = new Producer(view);
    await cluster.until(
      producer.sendAll(
        't',
        values.map((value) => ({ value })),
      ),
    );
    producer.abort(new Error('the test is over'));
  };
  return { cluster, view, consumer, lines, fill };
}

function listen(name: EventName): unknown[] {
  const events: unknown[] = [];
  const take = (event: unknown) => events.push(event);
  subscribe(name, take);
  ends.push(() => unsubscribe(name, take));
  return events;
}

describe('a consumer', () => {
  it('counts the records that it reads, and reports its lag', async () => {
    const { cluster, view, consumer, fill } = start({ maxPollRecords: 2 });
    cluster.topic('t');
    await fill('a', 'b', 'c');
    const fetches = listen('kts:consumer:fetch');
    consumer.assign([{ topic: 't', partition: 0 }]);
    await cluster.until(consumer.poll(1_000));
    expect(view.reporter.metrics).toMatchObject({ recordsRead: 2, lag: 1 });
    expect(fetches).toMatchObject([{ topic: 't', partition: 0, lag: 0 }]);
    consumer.abort();
    expect(view.reporter.metrics.lag).toBe(0);
  });

  it('logs that its topic does not exist, and when it appears', async () => {
    const { cluster, consumer, lines } = start();
    consumer.assign([{ topic: 't', partition: 0 }]);
    await cluster.until(consumer.poll(5_000));
    expect(lines).toEqual(['kts client kts: partition t-0: UNKNOWN_TOPIC_OR_PARTITION; retrying']);
    cluster.topic('t');
    await cluster.until(consumer.poll(5_000));
    expect(lines.slice(1)).toEqual(['kts client kts: partition t-0: available again']);
  });

  it('rejects a string in place of a list of topics', () => {
    const { consumer } = start({ groupId: 'g' });
    expect(() => consumer.subscribe('orders' as unknown as string[])).toThrow(
      'subscribe expects a list, not "orders" (a string)',
    );
  });

  it('keeps reading if an interceptor returns nothing or a rejected promise', async () => {
    const onConsume = [() => undefined, async () => JSON.parse('{')];
    const interceptors = onConsume.map((one) => ({ onConsume: one })) as unknown as ConsumerSettings['interceptors'];
    const { cluster, consumer, fill } = start({ interceptors });
    cluster.topic('t');
    await fill('a');
    consumer.assign([{ topic: 't', partition: 0 }]);
    expect(await cluster.until(consumer.poll(1_000))).toHaveLength(1);
  });
});
