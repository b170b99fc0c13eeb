// Ships orders. Without `isFixed`, it also ships those whose transaction was aborted.

export async function startShipping(kafka, ship, { isFixed }) {
  const consumer = kafka.consumer({ groupId: 'shipping', readUncommitted: !isFixed, maxWaitTimeInMs: 100 });
  await consumer.subscribe({ topics: ['orders'], fromBeginning: true });
  await consumer.run({ eachMessage: async ({ message }) => ship(message.value.toString()) });
  return consumer;
}
