// Places orders. Without `isFixed`, a retry after a lost response writes the order a second time.
import { Partitioners } from 'kafkajs';

export async function placeOrder(kafka, item, { isFixed }) {
  const producer = kafka.producer({ idempotent: isFixed, createPartitioner: Partitioners.DefaultPartitioner });
  await producer.connect();
  try {
    await producer.send({ topic: 'orders', messages: [{ value: item }] });
  } finally {
    await producer.disconnect();
  }
}
