/**
 * Rewrites the everyday syntax of PostgreSQL, DuckDB, Flink and ksqlDB to calls of functions. Each rule matches only text
 * that SQLite rejects, or for which its result is nonsense, and it does not match its own output.
 */

import { sqlError } from '../sql-error.ts';
import { COLUMNS } from '../syntax-tree.ts';
import { is } from '../tokens.ts';
import { applyEdits, type Edit, isName, quotedName, quotedText, Source } from './source.ts';
import { TIME_HINT } from './time-arithmetic.ts';

/** The statement is split into tokens again after each rewrite. */
export const MAX_REWRITES = 100;

type Rule = (source: Source, at: number) => readonly Edit[] | undefined;

const UNIT = /^(?:millisecond|second|minute|hour|day|week|month|quarter|year)s?$/;

const RENAMED: ReadonlyMap<string, string> = new Map(
  Object.entries({
    'upper(': 'ucase',
    'lower(': 'lcase',
    'length(': 'len char_length character_length',
    'json_array_length(': 'array_length cardinality',
    'array_contains(': 'list_contains',
    'count(distinct ': 'count_distinct approx_count_distinct',
    'json_group_array(': 'array_agg list collect_list',
    'json_group_array(distinct ': 'collect_set',
    'percentile_cont(': 'quantile_cont',
    'stddev_samp(': 'stddev',
    'var_samp(': 'variance',
    'arg_max(': 'max_by',
    'arg_min(': 'min_by',
    'date_diff(': 'datediff',
    'date_format(': 'timestamptostring format_timestamp',
    'to_timestamp(': 'from_unixtime',
  }).flatMap(([start, names]) => names.split(' ').map((name) => [name, start] as const)),
);

/** SQLite converts to a number for every type that it does not know, so that a date would become its year. */
const CASTS: Readonly<Record<string, (value: string) => string>> = {
  date: (value) => `to_date(${value})`,
  timestamp: (value) => `to_timestamp(${value})`,
  timestamptz: (value) => `to_timestamp(${value})`,
  datetime: (value) => `to_timestamp(${value})`,
  time: (value) => `date_format(${value}, 'HH:mm:ss')`,
  string: (value) => `cast(${value} as text)`,
  uuid: (value) => `cast(${value} as text)`,
  json: (value) => `cast(${value} as text)`,
  boolean: (value) => `(not not (${value}))`,
  bool: (value) => `(not not (${value}))`,
};

const call: Rule = (source, at) => {
  const name = source.calledAt(at);
  if (name === undefined) return undefined;
  const end = source.partner(at + 1);
  // `with list(a) as (…)` defines a table.
  if (source.has(end + 1, 'as', '(')) return undefined;
  const renamed = RENAMED.get(name);
  if (renamed !== undefined) return [source.replace(at, at + 1, renamed)];
  if (name === 'count_if') return [source.replace(at, at + 1, 'count(*) filter (where ')];
  // SQLite takes a negative number of digits for 0.
  if (name === 'round' && source.has(end - 3, ',', '-')) return [source.replace(at, at, 'to_decimal')];
  const unit = source.tokens[at + 2];
  if (unit?.kind !== 'word') return undefined;
  if (name === 'extract' && source.has(at + 3, 'from')) {
    return [source.replace(at, at + 3, `date_part(${quotedText(unit.text)},`)];
  }
  const hasUnit = ['timestampdiff', 'date_diff', 'date_trunc'].includes(name) && UNIT.test(unit.text);
  return hasUnit && source.has(at + 3, ',') ? [source.replace(at + 2, at + 2, quotedText(unit.text))] : undefined;
};

/** As in `timestamp(3) without time zone`. */
const MAX_TYPE_TOKENS = 8;

const cast: Rule = (source, at) => {
  if (source.calledAt(at) !== 'cast') return undefined;
  const { tokens } = source;
  const end = source.partner(at + 1);
  const as = Array.from({ length: MAX_TYPE_TOKENS }, (_, i) => end - 2 - i).find((i) => source.has(i, 'as')) ?? -1;
  if (as < at) return undefined;
  const [value, type = ''] = [source.text(at + 2, as - 1), tokens[as + 1]?.text];
  if (Object.hasOwn(CASTS, type)) return [source.replace(at, end, CASTS[type]?.(value) ?? '')];
  const hasScale = (type === 'decimal' || type === 'numeric') && source.has(as + 4, ',');
  return hasScale ? [source.replace(at, end, `to_decimal(${value}, ${source.text(as + 5)})`)] : undefined;
};

const colonCast: Rule = (source, at) => {
  if (!source.has(at, ':', ':') || !isName(source.tokens[at + 2])) return undefined;
  const first = source.operandStart(at - 1);
  const last = source.has(at + 2, 'double', 'precision') ? at + 3 : source.operandEnd(at + 2);
  return [source.replace(first, last, `cast(${source.text(first, at - 1)} as ${source.text(at + 2, last)})`)];
};

const timeLiteral: Rule = (source, at) => {
  const [type, literal] = [source.tokens[at], source.tokens[at + 1]];
  const isTime = literal?.kind === 'string' && /^\d{4}-\d/.test(literal.text);
  if (!isTime || !is(type, 'date', 'timestamp', 'timestamptz')) return undefined;
  const isOperand =
    is(source.tokens[at - 1], '-') || (is(source.tokens[at + 2], '+', '-') && !source.has(at + 3, 'interval'));
  if (isOperand) throw sqlError('arithmetic does not apply to times', TIME_HINT);
  return [source.replace(at, at, '')];
};

/** SQLite's own current time is UTC without a zone, which the time functions would take for local time. */
export const CURRENT_TIMES: ReadonlyMap<string, string> = new Map([
  ['current_timestamp', 'now()'],
  ['current_date', "date_trunc('day', now())"],
]);

const interval: Rule = (source, at) => {
  const [before, word, amount, unit] = [-1, 0, 1, 2].map((offset) => source.tokens[at + offset]);
  if (!is(word, 'interval') || (amount?.kind !== 'string' && amount?.kind !== 'number')) return undefined;
  const hasUnit = unit?.kind === 'word' && UNIT.test(unit.text);
  const last = hasUnit ? at + 2 : at + 1;
  const span = quotedText(hasUnit ? `${amount.text} ${unit.text}` : amount.text);
  if (is(before, '(', ',')) return [source.replace(at, last, span)];
  if (!is(before, '+', '-')) {
    throw sqlError(
      'an interval can only be added to a time',
      "to compare two times, use date_diff('minute', a, b) > 5",
    );
  }
  const first = source.operandStart(at - 2);
  const time = source.text(first, at - 2);
  const name = before?.text === '+' ? 'date_add' : 'date_sub';
  return [source.replace(first, last, `${name}(${CURRENT_TIMES.get(time.toLowerCase()) ?? time}, ${span})`)];
};

const ilike: Rule = (source, at) => {
  if (!source.has(at, 'ilike') || (source.tokens[at + 1]?.kind !== 'string' && !source.calledAt(at + 1)))
    return undefined;
  const end = source.has(at - 1, 'not') ? at - 2 : at - 1;
  let [first, last] = [source.operandStart(end), source.operandEnd(at + 1)];
  while (is(source.tokens[first - 1], '||', '->>', '->')) first = source.operandStart(first - 2);
  while (source.has(last + 1, '||')) last = source.operandEnd(last + 2);
  const operator = end === at - 1 ? 'like' : 'not like';
  return [
    source.replace(first, last, `lower(${source.text(first, end)}) ${operator} lower(${source.text(at + 1, last)})`),
  ];
};

/** Writes `items[1]` as `items."[1]"`, and ksqlDB's `customer->name` with a dot, so that a path is one name. */
const pathStep: Rule = (source, at) => {
  const [before, token, after] = [-1, 0, 1].map((offset) => source.tokens[at + offset]);
  if (!isName(before) || before?.end !== token?.start) return undefined;
  const isIndex = token?.kind === 'name' && /^\[(?:\d+|\*)\]$/.test(source.text(at));
  if (isIndex) return [source.replace(at, at, `.${quotedName(source.text(at))}`)];
  const isBuiltIn = !source.has(at - 2, '.') && [...COLUMNS, 'value'].some((name) => name === before?.text);
  const isArrow = is(token, '->') && after?.kind === 'word' && !source.calledAt(at + 1);
  return isArrow && !isBuiltIn ? [source.replace(at, at, '.')] : undefined;
};

/** In `unnest(items) as t(item)`, the column's name becomes that of the table. */
const unnestAlias: Rule = (source, at) => {
  if (source.has(at, 'lateral', 'unnest')) return [source.replace(at, at, '')];
  if (source.calledAt(at) !== 'unnest') return undefined;
  const end = source.partner(at + 1);
  const table = source.has(end + 1, 'as') ? end + 2 : end + 1;
  if (source.calledAt(table) === undefined || !source.has(table + 3, ')')) return undefined;
  const { tokens } = source;
  const isQualifier = (i: number) =>
    tokens[i]?.text === tokens[table]?.text &&
    source.has(i + 1, '.') &&
    tokens[i + 2]?.text === tokens[table + 2]?.text;
  const qualifiers = [...tokens.keys()].filter(isQualifier).map((i) => source.replace(i, i + 1, ''));
  return [source.replace(table, table + 3, source.text(table + 2)), ...qualifiers];
};

/** DuckDB takes the format second. SQLite returns null for that order, and for a specifier that it does not know. */
const strftime: Rule = (source, at) => {
  if (source.calledAt(at) !== 'strftime') return undefined;
  const end = source.partner(at + 1);
  const [first, last] = [source.tokens[at + 2], source.tokens[end - 1]];
  if (first?.kind === 'string') {
    const unknown = first.text.match(/%./g)?.find((specifier) => !/%[deFfGgHIjJklmMpPRsSTUuVwWY%]/.test(specifier));
    if (unknown === undefined) return undefined;
    throw sqlError(
      `strftime() has no ${unknown}`,
      "use date_format(TIME, 'EEE, d MMM yyyy'), which takes Java's patterns",
    );
  }
  if (last?.kind !== 'string' || !last.text.includes('%') || !source.has(end - 2, ',')) return undefined;
  return [
    source.replace(
      at + 2,
      end - 1,
      `${source.text(end - 1)}, to_timestamp(${source.text(at + 2, end - 3)}), 'localtime'`,
    ),
  ];
};

const SQLITE_TIMES = ['date', 'time', 'datetime', 'julianday', 'unixepoch', 'strftime'];

/** SQLite's own time functions return null for milliseconds. Returns the conversion that their time argument needs, if any. */
export function timeConversion(source: Source, first: number, last: number): string | undefined {
  const called = source.calledAt(first - 2) ?? (source.calledAt(first - 4) === 'strftime' ? 'strftime' : '');
  if (!SQLITE_TIMES.includes(called) || !is(source.tokens[last + 1], ')', ',')) return undefined;
  return source.tokens[last + 2]?.text === 'unixepoch' ? 'epoch' : 'kts_time';
}

const timespan: Rule = (source, at) => {
  const conversion = source.has(at, 'timespan') ? timeConversion(source, at, at) : undefined;
  return conversion === undefined ? undefined : [source.replace(at, at, `${conversion}(timespan)`)];
};

const RULES: readonly Rule[] = [call, cast, colonCast, timeLiteral, interval, ilike, unnestAlias, strftime, timespan];

function firstEdits(source: Source): readonly Edit[] | undefined {
  for (const at of source.tokens.keys()) {
    for (const rule of RULES) {
      const edits = rule(source, at);
      if (edits !== undefined) return edits;
    }
  }
  return undefined;
}

export function rewriteHabits(original: Source): Source {
  const steps = original.tokens.flatMap((_, at) => pathStep(original, at) ?? []);
  let source = steps.length === 0 ? original : new Source(applyEdits(original.sql, steps));
  for (let count = 0; count <= MAX_REWRITES; count++) {
    const edits = firstEdits(source);
    if (edits === undefined) return source;
    source = new Source(applyEdits(source.sql, edits));
  }
  throw sqlError(`it has more than ${MAX_REWRITES} casts, intervals and other forms that SQLite lacks`, 'split it');
}
