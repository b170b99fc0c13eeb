// One check for each application. Your own test would call it once, and expect it to pass.
import assert from 'node:assert/strict';
import { after, afterEach, test } from 'node:test';
import { Kafka, logLevel } from 'kafkajs';
import { startCluster } from 'kts/testing';
import { startAccounts } from './accounts.mjs';
import { startShipping } from './shipping.mjs';
import { placeOrder } from './shop.mjs';

const cluster = await startCluster({ brokers: 3, topics: ['orders', 'payments'], timeoutMs: 60_000 });
afterEach(() => cluster.reset());
after(() => cluster.stop());

const kafka = (clientId) => new Kafka({ ...cluster.clientSettings().kafkajs, clientId, logLevel: logLevel.NOTHING });

async function writesAnOrderOnce(version) {
  await cluster.addFault({ api: 'Produce', topic: 'orders', loseResponse: true, times: 1 });
  await placeOrder(kafka('shop'), 'tea', version);
  const orders = (await cluster.read('orders')).map(({ value }) => value);
  assert.deepEqual(orders, ['tea']);
}

async function keepsTheBalanceThroughAnEviction(version) {
  const database = new Map();
  const pay = async (amount) => {
    await cluster.produce('payments', [{ key: 'alice', value: amount }]);
    await cluster.waitForNoLag('accounts');
  };
  const first = await startAccounts(kafka('first'), database, version);
  try {
    await pay(10);
    // Keeps the first instance out of the group while the second has its partition.
    const outage = await cluster.addFault({ clientId: 'first', group: 'accounts', delayMs: 60_000 });
    await outage.wait();
    await cluster.evictMember('accounts');
    const second = await startAccounts(kafka('second'), database, version);
    await pay(5).finally(() => second.disconnect());
    await outage.remove();
    await cluster.waitForAssignment('accounts');
    await pay(1);
  } finally {
    await first.disconnect();
  }
  assert.equal(database.get('alice'), 16);
}

async function shipsOnlyCommittedOrders(version) {
  await cluster.produce('orders', ['cancelled cake'], { transaction: 'abort' });
  await cluster.produce('orders', ['tea'], { transaction: 'commit' });
  const shipped = [];
  const consumer = await startShipping(kafka('shipping'), (item) => shipped.push(item), version);
  await cluster.waitForNoLag('shipping').finally(() => consumer.disconnect());
  assert.deepEqual(shipped, ['tea']);
}

for (let run = 0; run < Number(process.env.RUNS ?? 1); run++) {
  for (const check of [writesAnOrderOnce, keepsTheBalanceThroughAnEviction, shipsOnlyCommittedOrders]) {
    test(`${check.name} fails with the bug`, () => assert.rejects(check({ isFixed: false }), assert.AssertionError));
    test(`${check.name} passes without it`, () => check({ isFixed: true }));
  }
}
