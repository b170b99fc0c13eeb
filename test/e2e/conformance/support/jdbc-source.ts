/** Runs a task of the JDBC source without a worker. */
import { expect, onTestFinished } from 'vitest';
import { jdbcSource } from '../../../../src/addons/connect/connectors/jdbc/source/jdbc-source.ts';
import type { SourcePosition, SourceRecord } from '../../../../src/addons/connect/data/record.ts';
import type { Struct } from '../../../../src/addons/connect/data/value.ts';
import { parseConfig } from '../../../../src/addons/connect/plugin/config.ts';
import type { Properties, Skip, SourceOffset } from '../../../../src/addons/connect/plugin/plugin.ts';
import { SILENT_LOGGER } from '../../../../src/base/logger.ts';
import { nodeRuntime } from '../../../../src/runtime/node/node-runtime.ts';
import { WAIT } from '../../../support/connect-worker.ts';

export async function sourceProblems(config: Properties): Promise<string[]> {
  const context = { runtime: nodeRuntime, logger: SILENT_LOGGER };
  const problems = (await jdbcSource.validate?.(parseConfig(jdbcSource.config, config), context)) ?? [];
  return problems.map(({ key, message }) => `${key}: ${message}`);
}

/** `speed` makes the task's clock run fast, so that a warning about a long wait appears soon. */
export async function startSource(config: Properties, stored: readonly SourceOffset[] = [], speed = 1) {
  const controller = new AbortController();
  const warnings = new Map<string, string>();
  const records: SourceRecord[] = [];
  const offsets: SourceOffset[] = [];
  const skips: Skip[] = [];
  const logged: string[] = [];
  const clock = { ...nodeRuntime.clock, monotonicMs: () => nodeRuntime.clock.monotonicMs() * speed };
  const keyOf = (partition: SourcePosition): string => JSON.stringify(Object.entries(partition).sort());
  const task = await jdbcSource.start(parseConfig(jdbcSource.config, { 'poll.interval.ms': '20', ...config }), {
    ...{
      runtime: { ...nodeRuntime, clock },
      logger: { ...SILENT_LOGGER, warn: (message: string) => logged.push(message) },
      connector: 'source',
      task: 0,
      signal: controller.signal,
    },
    offset: async (wanted) => stored.find(({ partition }) => keyOf(partition) === keyOf(wanted))?.offset ?? null,
    setWarning: (id, message) => void (message === null ? warnings.delete(id) : warnings.set(id, message)),
    reportSkipped(skip) {
      skips.push(skip);
      return () => {};
    },
  });
  const run = async (): Promise<never> => {
    for (;;) {
      const batch = await task.poll();
      records.push(...batch.records);
      offsets.push(...(batch.offsets ?? []));
    }
  };
  const failure = run().catch((error: Error) => error);
  onTestFinished(async () => {
    controller.abort();
    await failure;
    await task.stop();
  });
  const values = () => records.map(({ value }) => (value as Struct).values);
  return {
    ...{ records, offsets, skips, logged, failure, values },
    warnings: () => [...warnings.values()].join('\n'),
    /** Waits until the first fields of all records are these. */
    untilIds: (...ids: unknown[]) =>
      Promise.race([
        expect.poll(() => values().map(([id]) => id), WAIT).toEqual(ids),
        failure.then((error) => Promise.reject(error)),
      ]),
    async first(): Promise<SourceRecord> {
      await Promise.race([
        expect.poll(() => records.length, WAIT).toBeGreaterThan(0),
        failure.then((error) => Promise.reject(error)),
      ]);
      return records[0] as SourceRecord;
    },
  };
}
