// Uses the embedded broker and every kind of client. Each test runner calls it with its fake timers installed.
exports.useEverything = async ({ connect, ResourceType, startBroker }) => {
  const broker = await startBroker();
  const client = connect({ bootstrapServers: broker.bootstrapServers });
  const resource = { type: ResourceType.group, name: 'workers' };
  await client.admin.alterConfigs([{ resource, name: 'share.auto.offset.reset', operation: 0, value: 'earliest' }]);
  await client.createTopics([{ name: 'jobs', partitions: 1 }]);
  await client.producer({ compression: 'gzip' }).send({ topic: 'jobs', value: 'plain' });
  await client.producer({ transactionalId: 'jobs' }).transaction((tx) => tx.send({ topic: 'jobs', value: 'atomic' }));
  const consumers = ['classic', 'consumer'].map((groupProtocol) =>
    client.consumer({ groupId: groupProtocol, groupProtocol, offsetReset: 'earliest', readCommitted: true }),
  );
  const read = async (consumer) => {
    consumer.subscribe(['jobs']);
    const values = [];
    while (values.length < 2) values.push(...(await consumer.poll(100)).map(({ value }) => `${value}`));
    // Ends only if the timeout runs in real time.
    await consumer.poll(20);
    await consumer.commit();
    return values.join('+');
  };
  const results = await Promise.all([...consumers, client.shareConsumer({ groupId: 'workers' })].map(read));
  await client.close();
  await broker.stop();
  return [...new Set(results)].join();
};
