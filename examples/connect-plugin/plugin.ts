/** A source connector and a transform for `plugin.path`. See docs/guides/integrate/connect-plugins.md. */
import { setTimeout as sleep } from 'node:timers/promises';
import {
  fieldValue,
  getNumber,
  getString,
  REQUIRED,
  type SourceConnector,
  Struct,
  structOf,
  structSchema,
  type TransformPlugin,
} from 'kts/connect';

const TICK = structSchema([{ name: 'count', schema: REQUIRED.int64 }], { name: 'example.Tick' });
const PARTITION = { counter: 'main' };

/** Counts upwards, and continues after a restart where it left off. */
const counter: SourceConnector = {
  type: 'source',
  className: 'example.CounterConnector',
  config: [
    { name: 'topic', type: 'string', documentation: 'The topic to write to.' },
    { name: 'interval.ms', type: 'int', defaultValue: '1000', documentation: 'The time between two records.' },
  ],
  supportsExactlyOnce: () => true,

  async start(config, { offset, signal }) {
    let count = BigInt((await offset(PARTITION))?.count ?? 0);
    return {
      async poll() {
        await sleep(getNumber(config, 'interval.ms'), undefined, { signal });
        count++;
        const record = {
          sourcePartition: PARTITION,
          sourceOffset: { count },
          topic: getString(config, 'topic'),
          partition: null,
          keySchema: null,
          key: null,
          valueSchema: TICK,
          value: structOf(TICK, { count }),
          timestampMs: null,
          headers: [],
        };
        return { records: [record] };
      },
      async stop() {},
    };
  },
};

/** Drops the records in which an `int64` field is odd. */
const keepEven: TransformPlugin = {
  type: 'transformation',
  className: 'example.KeepEven',
  config: [{ name: 'field', type: 'string', documentation: 'The field to test.' }],

  create: (config) => (record) => {
    const number = record.value instanceof Struct ? fieldValue(record.value, getString(config, 'field')) : null;
    if (typeof number !== 'bigint') throw new Error(`the value has no int64 field ${config.field}`);
    return number % 2n === 0n ? record : null;
  },
};

export default [counter, keepEven];
