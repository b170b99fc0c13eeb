/** `kts sql`: runs a SELECT statement over the records of topics. */

import type { QueryProgress, TopicCoverage } from '../../addons/sql/load-table.ts';
import { DEFAULT_QUERY_LIMITS, type QueryLimits, type QueryResult, runQuery } from '../../addons/sql/query.ts';
import { parseStatement } from '../../addons/sql/statement.ts';
import { NoMatchingTopicError } from '../../admin/records/topic-selection.ts';
import { parseSpan } from '../../base/duration.ts';
import { EXIT } from '../../base/kts-error.ts';
import { counted } from '../../base/plural.ts';
import { Command } from '../../cli/command.ts';
import { usageError } from '../../cli/command-error.ts';
import { connectAdmin } from '../../cli/connection/connect.ts';
import { reportGaps } from '../../cli/errors/report-gaps.ts';
import { startProgress } from '../../cli/progress.ts';
import { DECODING_HINT, KEY_DECODING_HINT, recordDecoder } from '../../cli/schemas/decoding.ts';
import type { Shown } from '../../cli/show/shown.ts';
import { noSuchTopic } from '../../cli/topics/select.ts';
import { sqlTable } from './options.ts';

const MAX_TIME_MS = 86_400_000;

export default class Sql extends Command<QueryResult> {
  static readonly table = sqlTable;
  static readonly isReadOnly = true;

  async run(): Promise<QueryResult> {
    const { context, options } = this;
    if (options.words.length === 0) throw usageError('missing query', "usage: kts sql 'select * from TOPIC limit 10'");
    const statement = parseStatement(options.words[0] as string);
    const limits = this.#limits();
    const decoder = await recordDecoder(context, options);
    const cluster = await connectAdmin(context, options, '');
    const progress = { count: 0, total: 0, stopped: false, isEvaluating: false };
    const spinner = startProgress(context, () => progressText(progress));
    try {
      const result = await runQuery(cluster, statement, { ...limits, progress, decoder, ownsProcess: true }).finally(
        () => spinner?.stop(),
      );
      this.#warn(result, limits);
      return result;
    } catch (error) {
      throw error instanceof NoMatchingTopicError ? noSuchTopic(error.pattern, error.existing) : error;
    } finally {
      cluster.close();
    }
  }

  #limits(): QueryLimits {
    const { options } = this;
    const positive = (name: string) => {
      if (options.integerOrDefault(name) < 1) throw usageError(`--${name} must be 1 or greater`);
      return options.integerOrDefault(name);
    };
    const time = options.value('max-time');
    const timeoutMs = time === undefined ? DEFAULT_QUERY_LIMITS.timeoutMs : (parseSpan(time) ?? 0);
    if (time !== undefined && (timeoutMs <= 0 || timeoutMs > MAX_TIME_MS)) {
      throw usageError(`invalid value '${time}' for --max-time`, 'use a time of up to one day, such as 30s or 5m');
    }
    const maxRecords = options.has('max-records') ? positive('max-records') : DEFAULT_QUERY_LIMITS.maxRecords;
    return { maxRows: positive('max-rows'), maxRecords, timeoutMs };
  }

  #warn({ topics, rows, isTruncated }: QueryResult, { maxRows }: QueryLimits): void {
    const warn = (text: string) => this.report(text);
    for (const coverage of topics) {
      const { topic, missingPartitions, stoppedBy, quotedColumns = [] } = coverage;
      if (missingPartitions.length > 0) warn(`${topic} has no partition ${missingPartitions.join(', ')}`);
      if (stoppedBy !== null) warn(incompleteText(coverage));
      for (const column of quotedColumns) warn(quotesText(topic, column));
    }
    if (!this.options.has('no-decode')) {
      if (topics.some(({ mayNeedSchema }) => mayNeedSchema)) warn(DECODING_HINT);
      else if (topics.some(({ mayNeedKeySchema }) => mayNeedKeySchema)) warn(KEY_DECODING_HINT);
    }
    const remedy = rows.length < maxRows ? 'select fewer or shorter columns' : 'raise --max-rows';
    if (isTruncated) warn(`the result was cut off after ${counted(rows.length, 'row')}; add a LIMIT or ${remedy}`);
    if (isTruncated || topics.some(({ stoppedBy }) => stoppedBy !== null)) this.exitCode = EXIT.partial;
    reportGaps(
      this,
      topics.flatMap(({ gaps }) => gaps),
    );
  }

  render(): void {}

  override async show({ columns, rows, dateOffsets }: QueryResult): Promise<Shown> {
    // Joins can repeat a column name, which an object cannot.
    const keys = columns.map((name, i) => (columns.indexOf(name) === i ? name : `${name}:${i + 1}`));
    const data = rows.map((row) => Object.fromEntries(keys.map((key, i) => [key, row[i]])));
    const heads = keys.map((key, i) => ({ head: key, key, right: rows.some((row) => typeof row[i] === 'number') }));
    // People copy times from the table, so it adds the zone. The formats for programs have the values of the query.
    const zoned = rows.map((row, at) =>
      row.map((cell, i) => (dateOffsets?.[i]?.[at] ? `${cell}${dateOffsets[i][at]}` : cell)),
    );
    return { data, sheets: [{ columns: heads, rows: zoned }], csv: { columns: heads, rows }, empty: 'no rows' };
  }
}

function progressText({ count, total, isEvaluating }: QueryProgress): string {
  if (isEvaluating) return `evaluating the query over ${counted(count, 'record')}`;
  return total === 0
    ? 'finding the records'
    : `${count.toLocaleString('en-US')} of up to ${counted(total, 'record')} read`;
}

function incompleteText({ topic, scanned, total, stoppedBy }: TopicCoverage): string {
  const part = `${scanned.toLocaleString('en-US')} of ${counted(total, 'record')} of ${topic}`;
  const option = stoppedBy === 'time' ? '--max-time' : '--max-records';
  return `the result covers only ${part}; restrict partition, offset or timespan, or raise ${option}`;
}

function quotesText(topic: string, column: 'key' | 'msg'): string {
  return `the ${column} column of topic '${topic}' has JSON quotes or escapes that can change the result of this query; to work with the content, use unquote(${column})`;
}
