// Sends a message through NestJS and one through Moleculer's channels. Both load kafkajs by name.
import 'reflect-metadata';
import assert from 'node:assert/strict';
import { createRequire } from 'node:module';
import channels from '@moleculer/channels';
import { Controller, Module } from '@nestjs/common';
import { NestFactory } from '@nestjs/core';
import { ClientKafka, MessagePattern, Transport } from '@nestjs/microservices';
import { Kafka, ktsVersion } from 'kafkajs';
import moleculer from 'moleculer';
import { firstValueFrom } from 'rxjs';

const brokers = [JSON.parse(process.env.CLUSTER).broker];
const topic = `orders-${crypto.randomUUID()}`;

async function useNest() {
  class Orders {
    double({ count }) {
      return { count: 2 * count };
    }
  }
  class App {}
  MessagePattern(topic)(Orders.prototype, 'double', Object.getOwnPropertyDescriptor(Orders.prototype, 'double'));
  Controller()(Orders);
  Module({ controllers: [Orders] })(App);
  const options = { client: { brokers }, consumer: { groupId: topic }, subscribe: { fromBeginning: true } };
  const app = await NestFactory.createMicroservice(App, { transport: Transport.KAFKA, options, logger: ['error'] });
  await app.listen();
  const client = new ClientKafka(options);
  client.subscribeToResponseOf(topic);
  assert.deepEqual(await firstValueFrom(client.send(topic, { count: 21 })), { count: 42 });
  await client.close();
  await app.close();
}

async function useMoleculer() {
  const middlewares = [channels.Middleware({ adapter: { type: 'Kafka', options: { kafka: { brokers } } } })];
  const broker = new moleculer.ServiceBroker({ logLevel: 'warn', middlewares });
  const { promise, resolve } = Promise.withResolvers();
  const channel = { group: topic, kafka: { fromBeginning: true }, handler: (payload) => resolve(payload) };
  broker.createService({ name: 'billing', channels: { [`${topic}.created`]: channel } });
  await broker.start();
  await broker.sendToChannel(`${topic}.created`, { item: 'tea' });
  assert.deepEqual(await promise, { item: 'tea' });
  await broker.stop();
}

// `plain-dependent` has kafkajs as a regular dependency, which only an override replaces.
for (const name of ['@nestjs/microservices', '@moleculer/channels', 'plain-dependent']) {
  assert.equal(createRequire(import.meta.resolve(name))('kafkajs').ktsVersion, ktsVersion, name);
}
const admin = new Kafka({ brokers }).admin();
await admin.connect();
await admin.createTopics({ topics: ['', '.reply', '.created'].map((suffix) => ({ topic: topic + suffix })) });
await admin.disconnect();
await Promise.all([useNest(), useMoleculer()]);
console.log('served');
