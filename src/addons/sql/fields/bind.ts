/**
 * Binds the names of a statement to the fields of its topics. The newest records usually have them all. Otherwise older
 * records are read until the names are found, so that a rare field is a column too, and a misspelt name is an error.
 */

import type { RecordBrowser } from '../../../admin/records/browser.ts';
import { ColumnSurvey } from '../../../admin/records/columns/column-survey.ts';
import { decodedText } from '../../../admin/records/decode.ts';
import { parseJson } from '../../../admin/records/json-path.ts';
import { offsetCount, rangeOf, spansOf } from '../../../admin/records/message-page.ts';
import { type RecordView, seemsToHaveSchema } from '../../../admin/records/record-view.ts';
import { KtsError } from '../../../base/kts-error.ts';
import { counted } from '../../../base/plural.ts';
import { tryOr } from '../../../base/try-or.ts';
import { type Statement, withFields } from '../statement.ts';
import { SeenFields } from './seen-fields.ts';

const FIRST_WINDOW = 64;
const MAX_WINDOW = 100_000;
const SCHEMA_HINT = 'the values seem to have a schema; decode them with --schema-registry URL or --value-schema FILE';

export interface BindOptions {
  readonly open: (topic: string) => Promise<RecordBrowser>;
  /** The limits apply to each topic. */
  readonly maxRecords: number;
  readonly maxBytes: number;
  /** Ends the search early, for example at a time limit. */
  readonly mustStop: () => boolean;
}

/** Reads a topic backwards, in growing windows. */
class TopicSample {
  readonly tree = new SeenFields();
  readonly progress = { count: 0, stopped: false };
  readonly #browser: RecordBrowser;
  readonly #topic: string;
  readonly #options: BindOptions;
  #unread: ReturnType<typeof spansOf> | undefined;
  /** Knows the fields that a schema declares, which Protobuf leaves out of a record unless they are set. */
  readonly #survey = new ColumnSurvey();
  #window = FIRST_WINDOW;
  #bytes = 0;
  records = 0;
  mayNeedSchema = false;

  constructor(browser: RecordBrowser, topic: string, options: BindOptions) {
    this.#browser = browser;
    this.#topic = topic;
    this.#options = options;
  }

  get hasMore(): boolean {
    return this.#unread?.length !== 0 && !this.progress.stopped;
  }

  get isComplete(): boolean {
    return this.#unread?.length === 0 && !this.progress.stopped && this.#browser.gaps.length === 0;
  }

  async readMore(): Promise<void> {
    const [browser, topic] = [this.#browser, this.#topic];
    const spans = this.#unread ?? spansOf(await browser.plan({ from: undefined, to: { kind: 'latest' } }), topic);
    const share = Math.ceil(this.#window / spans.length);
    const window = spans.map((span) => ({ ...span, start: Math.max(span.start, span.end - share) }));
    if (offsetCount(window) > 0) {
      await browser.read(rangeOf(window, topic), {
        progress: this.progress,
        visit: this.#visit,
        onWait: this.#checkLimits,
      });
    }
    this.#unread = spans.map((span) => ({ ...span, end: span.end - share })).filter(({ start, end }) => start < end);
    for (const { path } of this.#survey.columns)
      this.tree.add(path.reduceRight<unknown>((value, name) => ({ [name]: value }), null));
    this.#window = Math.min(MAX_WINDOW, this.#window * 8);
  }

  close(): void {
    this.#browser.close();
  }

  readonly #visit = (record: RecordView): void => {
    const { key, value } = record;
    if (value === null) return;
    if (record.decoding?.value !== undefined) this.#survey.addRecord(record, this.#topic);
    this.records++;
    this.#bytes += value.length;
    this.mayNeedSchema ||= seemsToHaveSchema(value);
    this.tree.add(parseJson(decodedText(value, { topic: this.#topic, part: 'value', key }).replace(/^\ufeff/, '')));
    this.#checkLimits();
  };

  readonly #checkLimits = (): void => {
    const { maxRecords, maxBytes, mustStop } = this.#options;
    // The first window is read in full, because it has the newest records of every partition.
    const isOverLimit = this.#unread !== undefined && (this.records >= maxRecords || this.#bytes > maxBytes);
    this.progress.stopped ||= isOverLimit || mustStop();
  };
}

function withEvidence(error: unknown, samples: readonly TopicSample[]): unknown {
  if (!(error instanceof KtsError)) return error;
  const records = samples.reduce((sum, sample) => sum + sample.records, 0);
  const scope = samples.every(({ isComplete }) => isComplete) ? '' : `, judging by ${counted(records, 'record')}`;
  const hint = samples.some(({ mayNeedSchema }) => mayNeedSchema) ? SCHEMA_HINT : error.hint;
  return new KtsError(error.message + scope, { exitCode: error.exitCode, hint });
}

async function search(statement: Statement, samples: ReadonlyMap<string, TopicSample>): Promise<Statement> {
  const all = [...samples.values()];
  // Until a topic is known to be empty, it has only the fields that were seen.
  const treeOf = ({ records, hasMore, tree }: TopicSample) => (records === 0 && !hasMore ? SeenFields.open() : tree);
  const bind = () => withFields(statement, new Map([...samples].map(([topic, sample]) => [topic, treeOf(sample)])));
  while (all.some(({ hasMore }) => hasMore)) {
    for (const sample of all) if (sample.hasMore) await sample.readMore();
    const bound = tryOr(bind, undefined);
    if (bound !== undefined) return bound;
  }
  try {
    return bind();
  } catch (error) {
    throw withEvidence(error, all);
  }
}

export async function bindFields(statement: Statement, options: BindOptions): Promise<Statement> {
  if (statement.fields === undefined) return statement;
  const samples = new Map<string, TopicSample>();
  try {
    for (const topic of new Set(statement.tables)) {
      samples.set(topic.toLowerCase(), new TopicSample(await options.open(topic), topic, options));
    }
    return await search(statement, samples);
  } finally {
    for (const sample of samples.values()) sample.close();
  }
}
