/** A host for tasks without a worker, and connectors that a test controls. */
import fs from 'node:fs';
import os from 'node:os';
import path from 'node:path';
import { expect, onTestFinished } from 'vitest';
import type { SourceRecord } from '../../../../../src/addons/connect/data/record.ts';
import type {
  Plugin,
  Properties,
  SourceBatch,
  SourceConnector,
  SourceOffset,
} from '../../../../../src/addons/connect/plugin/plugin.ts';
import { PluginRegistry } from '../../../../../src/addons/connect/plugin/registry.ts';
import { openOffsetFile } from '../../../../../src/addons/connect/tasks/offsets/offset-file.ts';
import { openOffsetTopic } from '../../../../../src/addons/connect/tasks/offsets/offset-topic.ts';
import { startTask } from '../../../../../src/addons/connect/tasks/run-task.ts';
import type { TaskHost, TaskOptions, TaskStatus } from '../../../../../src/addons/connect/tasks/task.ts';
import { createLogger } from '../../../../../src/base/logger.ts';
import { nodeRuntime } from '../../../../../src/runtime/node/node-runtime.ts';

export const WAIT = { timeout: 90_000, interval: 10 };
export const PARTITION = { table: 't' };

export function temporaryFolder(): string {
  const folder = fs.mkdtempSync(path.join(os.tmpdir(), 'kts-tasks-'));
  onTestFinished(() => fs.rmSync(folder, { recursive: true, force: true }));
  return folder;
}

/** The offsets are in a file unless the properties name `offset.storage.topic`. */
export function testHost(
  plugins: readonly Plugin[],
  properties: Properties = {},
  env: Properties = {},
): TaskHost & { log: string[] } {
  const log: string[] = [];
  const logger = createLogger({ name: 'test', nowMs: () => 0, write: (line) => log.push(line) });
  const worker = {
    'key.converter': 'StringConverter',
    'value.converter': 'StringConverter',
    'offset.flush.interval.ms': '20',
    'task.shutdown.graceful.timeout.ms': '60000',
    ...properties,
  };
  const context = { runtime: nodeRuntime, logger, worker, env };
  const offsets =
    properties['offset.storage.topic'] === undefined
      ? openOffsetFile(nodeRuntime, path.join(temporaryFolder(), 'offsets'))
      : openOffsetTopic(context);
  onTestFinished(() => offsets.close());
  const entries = plugins.map((plugin) => ({
    className: plugin.className,
    type: plugin.type,
    load: async () => plugin,
  }));
  return { ...context, offsets, plugins: new PluginRegistry(entries), log };
}

/** The task stops when the test ends. */
export function testTask(host: TaskHost, config: Properties & { name: string }, options: Partial<TaskOptions> = {}) {
  const statuses: TaskStatus[] = [];
  const topics: string[] = [];
  const task = startTask(host, {
    connector: config.name,
    task: 0,
    connectorConfig: config,
    taskConfig: config,
    isPaused: false,
    onStatus: (status) => statuses.push(status),
    onTopic: (topic) => topics.push(topic),
    ...options,
  });
  onTestFinished(() => task.stop());
  /** Waits for the state, and returns its trace. */
  const until = async (state: TaskStatus['state']): Promise<string> => {
    await expect.poll(() => statuses.at(-1)?.state === 'FAILED' || statuses.at(-1)?.state === state, WAIT).toBe(true);
    const status = statuses.at(-1);
    expect(status?.state, JSON.stringify(status)).toBe(state);
    return status !== undefined && 'trace' in status ? status.trace : '';
  };
  return { task, statuses, topics, until };
}

export function sourceRecord(topic: string, position: number, more: Partial<SourceRecord> = {}): SourceRecord {
  const empty = { partition: null, keySchema: null, key: null, valueSchema: null, timestampMs: null, headers: [] };
  return { ...empty, topic, value: String(position), sourcePartition: PARTITION, sourceOffset: { position }, ...more };
}

/** A source whose polls return or throw what the test has pushed. */
export class ScriptedSource implements SourceConnector {
  readonly type = 'source';
  readonly className = 'test.Scripted';
  readonly config = [];
  /** The starts with their positions, the commits and the stops. */
  readonly events: string[] = [];
  readonly committed: SourceOffset[] = [];
  readonly queue: (SourceBatch | Error)[] = [];
  #wake = (): void => {};

  push(...steps: (SourceBatch | Error)[]): void {
    this.queue.push(...steps);
    this.#wake();
  }

  untilCommitted(position: number): Promise<void> {
    return expect.poll(() => this.committed.at(-1)?.offset, WAIT).toEqual({ position });
  }

  readonly start: SourceConnector['start'] = async (_config, { offset, signal }) => {
    this.events.push(`start ${(await offset(PARTITION))?.position ?? 'new'}`);
    signal.addEventListener('abort', () => this.#wake());
    return {
      poll: async () => {
        if (this.queue.length === 0) await new Promise<void>((resolve) => (this.#wake = resolve));
        const step = signal.aborted ? undefined : this.queue.shift();
        if (step instanceof Error) throw step;
        return step ?? { records: [] };
      },
      committed: (offsets) => {
        this.committed.push(...offsets);
        this.events.push(`committed ${offsets.map((one) => one.offset.position).join()}`);
      },
      stop: async () => void this.events.push('stop'),
    };
  };
}
