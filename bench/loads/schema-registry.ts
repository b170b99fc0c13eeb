/** Measures the start of `kts schema-registry` on a topic with 10,000 schemas, and its memory once it is ready. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import process from 'node:process';
import { encodeKey, encodeVersion } from '../../src/addons/registry/store/records.ts';
import { connect } from '../../src/entry/client.ts';
import { type Broker, KTS_BIN } from '../harness/broker.ts';
import { cleanEnvironment, residentMegabytes } from '../harness/programs.ts';
import type { Readings, SharedLoad } from '../harness/session.ts';

const TOPIC = 'bench-schemas';
const SCHEMAS = 10_000;
const VERSIONS_PER_SUBJECT = 5;
const FIELDS = 12;

/** An Avro record of about 1 KB. */
function schemaRecord(id: number): { key: string; value: string } {
  const subject = `topic-${Math.floor((id - 1) / VERSIONS_PER_SUBJECT)}-value`;
  const version = ((id - 1) % VERSIONS_PER_SUBJECT) + 1;
  const fields = Array.from({ length: FIELDS + version }, (_, at) => ({
    name: `field_${at}`,
    type: ['null', 'string'],
    default: null,
  }));
  const schema = JSON.stringify({
    type: 'record',
    name: 'Event',
    namespace: 'com.example',
    doc: `Schema ${id}`,
    fields,
  });
  const value = encodeVersion({ subject, version, id, schemaType: 'AVRO', schema, isDeleted: false });
  return { key: encodeKey({ keytype: 'SCHEMA', subject, version }), value };
}

/** Writes one batch per schema, as a registry does. */
async function fill(broker: Broker, count: number): Promise<void> {
  await using client = connect({ bootstrapServers: broker.bootstrap });
  await client.createTopics([{ name: TOPIC, partitions: 1, configs: { 'cleanup.policy': 'compact' } }]);
  const producer = client.producer({ batchBytes: 1 });
  await Promise.all(Array.from({ length: count }, (_, at) => producer.send({ topic: TOPIC, ...schemaRecord(at + 1) })));
}

async function startOnce(broker: Broker, lastId: number): Promise<Readings> {
  const args = ['schema-registry', '--bootstrap-server', broker.bootstrap, '--topic', TOPIC, '--port', '0'];
  const bin = broker.name === 'kafka' ? KTS_BIN : broker.engine.bin;
  const [command, words] = bin.endsWith('.js') ? [process.execPath, [bin, ...args]] : [bin, args];
  const startMs = performance.now();
  const child = spawn(command, words, { env: cleanEnvironment(), stdio: ['ignore', 'pipe', 'inherit'] });
  const exited = once(child, 'exit');
  try {
    const [line] = await Promise.race([once(child.stdout, 'data'), exited]);
    const url = /http\S+/.exec(String(line))?.[0];
    if (url === undefined) throw new Error('the registry did not start');
    const response = await fetch(`${url}/schemas/ids/${lastId}`);
    if (!response.ok) throw new Error(`the registry does not have schema ${lastId}`);
    return { 'registry-start': performance.now() - startMs, 'registry-memory': residentMegabytes(child.pid as number) };
  } finally {
    child.kill();
    await exited;
  }
}

export const schemaRegistry: SharedLoad = {
  rows: [
    {
      key: 'registry-start',
      title: 'schema registry with 10,000 schemas: start of process to first response, ms',
      better: 'less',
      ratio: 'times',
      must: { value: 500 },
    },
    {
      key: 'registry-memory',
      title: 'schema registry with 10,000 schemas: resident memory, MB',
      better: 'less',
      ratio: 'times',
      must: { value: 120 },
    },
  ],
  async run(broker, session) {
    const count = session.count(SCHEMAS);
    await session.once(broker, TOPIC, () => fill(broker, count));
    return startOnce(broker, count);
  },
};
