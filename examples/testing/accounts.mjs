// Adds payments to the balances in a database, which it caches. Without `isFixed`, the cache survives a rebalance,
// although another instance may have changed the balances meanwhile.

export async function startAccounts(kafka, database, { isFixed }) {
  const cache = new Map();
  const consumer = kafka.consumer({ groupId: 'accounts', heartbeatInterval: 100, maxWaitTimeInMs: 100 });
  if (isFixed) consumer.on(consumer.events.GROUP_JOIN, () => cache.clear());
  await consumer.subscribe({ topics: ['payments'], fromBeginning: true });
  await consumer.run({
    eachMessage: async ({ message }) => {
      const account = message.key.toString();
      const balance = (cache.get(account) ?? database.get(account) ?? 0) + Number(message.value);
      cache.set(account, balance);
      database.set(account, balance);
    },
  });
  return consumer;
}
