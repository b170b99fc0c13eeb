/** Share consumers created through the public API. */
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { type Broker, startBroker } from '../../../src/entry/broker.ts';
import { connect, createAdmin, createShareConsumer, ResourceType } from '../../../src/entry/client.ts';

let broker: Broker;

beforeAll(async () => {
  broker = await startBroker();
});

afterAll(() => broker?.stop());

describe('a share consumer from the public API', () => {
  it('receives records from a broker, and closes with its client', async () => {
    const client = connect({ bootstrapServers: broker.bootstrapServers });
    const admin = createAdmin({ 'bootstrap.servers': broker.bootstrapServers });
    const resource = { type: ResourceType.group, name: 'workers' };
    await admin.alterConfigs([{ resource, name: 'share.auto.offset.reset', operation: 0, value: 'earliest' }]);
    await admin.close();
    await client.createTopics([{ name: 'jobs' }]);
    await client.producer().send({ topic: 'jobs', value: 'one' });
    const consumer = client.shareConsumer({ groupId: 'workers' });
    consumer.subscribe(['jobs']);
    const [job] = await consumer.poll(30_000);
    expect(String(job?.value)).toBe('one');
    await client.close();
    await expect(consumer.poll(0)).rejects.toThrow('the consumer is closed');
  });

  it("accepts Java's configuration, and rejects keys that share groups do not support", async () => {
    const properties = { 'bootstrap.servers': broker.bootstrapServers, 'group.id': 'workers' };
    const consumer = createShareConsumer({ ...properties, 'share.acknowledgement.mode': 'explicit' });
    expect(consumer.settings).toMatchObject({ groupId: 'workers', acknowledgement: 'explicit' });
    await consumer.close();
    expect(() => createShareConsumer({ ...properties, 'auto.offset.reset': 'earliest' })).toThrow(
      'auto.offset.reset cannot be set when using a share group.',
    );
    expect(() => createShareConsumer({})).toThrow('a share consumer needs groupId');
  });
});
