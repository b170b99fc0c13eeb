/**
 * Runs read-only SQL over topics. The selected records are loaded into an in-memory SQLite database in a child process,
 * which can be killed when it exceeds its time or memory. SQLite cannot be interrupted within a thread.
 */

import { KtsError } from '../../../base/kts-error.ts';
import { listTopics } from '../../../client/admin/topics.ts';
import type { ClusterClient } from '../../../client/cluster/cluster-client.ts';
import { runChildTask } from '../../../runtime/process/child-task.ts';
import { rejectHiddenTopic } from '../../topics/hidden-topic.ts';
import { RecordBrowser, type RecordRewriter } from '../browser.ts';
import type { RecordDecoder } from '../record-view.ts';
import type { ScanProgress } from '../scan.ts';
import { NoMatchingTopicError } from '../topic-selection.ts';
import type { QueryRequest, QueryResponse, ResultRows } from './evaluate.ts';
import { loadTable, type TableRow, type TopicCoverage } from './load-table.ts';
import { planPushdown, usesColumn } from './pushdown.ts';
import { type Statement, sqlError } from './statement.ts';

export interface QueryLimits {
  /** The number of result rows. */
  readonly maxRows: number;
  /** The number of records that are loaded, from all topics together. */
  readonly maxRecords: number;
  /** The time for reading and evaluating. Waiting for a leader or for a transaction to end does not count. */
  readonly timeoutMs: number;
}

export const DEFAULT_QUERY_LIMITS: QueryLimits = { maxRows: 5_000, maxRecords: 250_000, timeoutMs: 30_000 };

/** The limits on bytes grow with `maxRecords`. */
export const MIN_LOADED_BYTES = 64 << 20;
export const BYTES_PER_RECORD = 256;
export const MEMORY_FACTOR = 12;
const COLUMNS_HINT = "use partition, offset, key, msg, timespan, date or headers, or JSON(msg, 'name') for a field";

export interface QueryOptions extends QueryLimits {
  /** Counts the records that have been read. */
  readonly progress?: ScanProgress;
  readonly signal?: AbortSignal;
  readonly decoder?: RecordDecoder | undefined;
  readonly rewriterOf?: (topic: string) => RecordRewriter | undefined;
}

/** The columns and rows of a SQL query. */
export interface QueryResult extends ResultRows {
  /** How much of each topic the query has read. */
  readonly topics: TopicCoverage[];
}

async function loadTables(
  cluster: ClusterClient,
  statement: Statement,
  options: QueryOptions,
  maxBytes: number,
  nowMs: number,
) {
  const { progress = { count: 0, stopped: false }, signal } = options;
  signal?.addEventListener('abort', () => Object.assign(progress, { stopped: true }), { once: true });
  const topics = [...new Set(statement.tables)];
  const existing = (await listTopics(cluster)).map(({ name }) => name);
  const missing = topics.find((topic) => !existing.includes(topic));
  if (missing !== undefined) {
    await rejectHiddenTopic(cluster, missing);
    throw new NoMatchingTopicError(missing, existing);
  }
  const tables = new Map<string, TableRow[]>();
  const coverage: TopicCoverage[] = [];
  let readMs = 0;
  for (const topic of topics) {
    const settings = { readCommitted: true, fetchMaxWaitMs: 0 };
    const browser = await RecordBrowser.open(cluster, {
      topics: [topic],
      settings,
      decoder: options.decoder,
      readsContent: usesColumn(statement, 'key') || usesColumn(statement, 'msg'),
      rewrite: options.rewriterOf?.(topic),
    });
    try {
      const table = await loadTable(browser, topic, {
        statement,
        progress,
        pushdown: planPushdown(statement, nowMs),
        maxRecords: Math.ceil(options.maxRecords / topics.length),
        maxBytes: maxBytes / topics.length,
        // Reading may take half of the time. The rest is for SQLite.
        timeoutMs: options.timeoutMs / 2 / topics.length,
      });
      tables.set(topic, table.rows);
      coverage.push(table.coverage);
      readMs += table.readMs;
    } finally {
      browser.close();
    }
  }
  return { tables, coverage, readMs };
}

export async function runQuery(
  cluster: ClusterClient,
  statement: Statement,
  options: QueryOptions,
): Promise<QueryResult> {
  const maxBytes = Math.max(MIN_LOADED_BYTES, options.maxRecords * BYTES_PER_RECORD);
  const nowMs = cluster.runtime.clock.nowMs();
  const { tables, coverage, readMs } = await loadTables(cluster, statement, options, maxBytes, nowMs);
  const request = {
    sql: statement.sql,
    tables,
    usesDate: usesColumn(statement, 'date'),
    nowMs,
    maxRows: options.maxRows,
    maxResultBytes: maxBytes / 4,
  };
  const outcome = await runChildTask<QueryRequest, QueryResponse>('admin/records/sql/query-worker', request, {
    timeoutMs: Math.max(1, options.timeoutMs - readMs),
    maxMemoryBytes: maxBytes * MEMORY_FACTOR,
    signal: options.signal,
  });
  if (outcome.kind === 'cancelled') throw new KtsError('the query was cancelled');
  if (outcome.kind !== 'done') {
    const limit = outcome.kind === 'timeout' ? `time limit of ${options.timeoutMs / 1000} s` : 'memory limit';
    throw sqlError(`it exceeded the ${limit}`, 'select fewer records by partition, offset or timespan, or simplify it');
  }
  const { response } = outcome;
  if (!('error' in response)) return { ...response, topics: coverage };
  throw sqlError(response.error, response.error.startsWith('no such column') ? COLUMNS_HINT : undefined);
}
