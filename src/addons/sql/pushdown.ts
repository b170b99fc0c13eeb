/**
 * Derives from a statement which records need not be loaded. SQLite still evaluates the whole statement, so a condition
 * that is not recognized here costs time but never changes the result.
 */
import { parseTime } from '../../admin/records/time.ts';
import {
  listTest,
  type Operand,
  operandOf,
  type Relation,
  relationTest,
  type ValueTest,
  wholeTextTest,
} from '../../admin/records/values/compare.ts';
import { escapePattern, matchesUnescaped, type TextTest } from '../../base/json-escapes.ts';
import { LOCAL_ZONE } from '../../base/time-zone.ts';
import { tryOr } from '../../base/try-or.ts';
import type { Statement } from './statement.ts';
import { isTopicColumn, ROW_IDS } from './syntax-tree.ts';
import { is, type Token } from './tokens.ts';

/** Both bounds are inclusive. */
interface Interval {
  min: number;
  max: number;
}

export interface Pushdown {
  partitions: readonly number[] | undefined;
  readonly offset: Interval;
  readonly timespan: Interval;
  /** Tests that `msg` must pass. */
  readonly patterns: TextTest[];
  /** Tests that the key, or some value of `JSON(msg, path)`, must pass. */
  readonly valueTests: { readonly path: string | undefined; readonly test: ValueTest }[];
  /** This many records that meet the conditions above are enough. */
  limit: number;
}

const CLAUSES = ['group', 'having', 'order', 'limit', 'window'];

/** A string keeps a leading quote. So does a quoted alias, which could look like a literal. */
function partOf({ kind, text }: Token): string {
  if (kind === 'string') return `'${text}`;
  return kind === 'name' && !isTopicColumn(text) ? `"${text}` : text;
}

/** Splits at `and`, except within parentheses and `between`. */
function conjuncts(tokens: readonly Token[]): string[][] {
  const parts: string[][] = [[]];
  let isInBetween = false;
  for (const token of tokens) {
    const isAnd = token.depth === 0 && is(token, 'and');
    if (isAnd && !isInBetween) parts.push([]);
    else parts.at(-1)?.push(partOf(token));
    if (token.depth === 0) isInBetween = is(token, 'between') || (isInBetween && !isAnd);
  }
  return parts;
}

function intervalOf(condition: string): Interval | undefined {
  const between = /^between (\d+) and (\d+)$/.exec(condition);
  if (between !== null) return { min: Number(between[1]), max: Number(between[2]) };
  const [, operator, digits] = /^(==?|[<>]=?) '?(\d+)$/.exec(condition) ?? [];
  if (operator === undefined) return undefined;
  const value = Number(digits);
  const gap = operator.endsWith('=') ? 0 : 1;
  return {
    min: operator.startsWith('<') ? Number.NEGATIVE_INFINITY : value + gap,
    max: operator.startsWith('>') ? Number.POSITIVE_INFINITY : value - gap,
  };
}

/** Passes at least the text in which LIKE finds the literal. */
function containsTest(literal: string): TextTest {
  const pattern = new RegExp(literal.replace(/[\\^$.*+?()[\]{}|]/g, '\\$&'), 'i');
  const escapes = escapePattern(literal.toLowerCase() + literal.toUpperCase() + literal);
  const test: TextTest = (text) => pattern.test(text);
  return (text) => test(text) || (text.includes('\\') && escapes.test(text) && matchesUnescaped(text, test));
}

/** Replaces a quoted time with its milliseconds, as the comparison with `timespan` does. */
function withMillis(part: string, nowMs: number): string {
  const isText = part.startsWith("'") && !/^'\d+$/.test(part);
  return isText ? String(parseTime(part.slice(1), nowMs) ?? part) : part;
}

/** Recognizes the comparison of the key or a field with literals, and tests it as `Comparisons` does. */
function valueTestsOf(parts: readonly string[], nowMs: number): Pushdown['valueTests'] {
  const isLiteral = (part: string) => /^'|^(?:\d+(?:\.\d+)?|true|false)$/.test(part);
  const shape = parts.map((part) => (isLiteral(part) ? '#' : part)).join('');
  const match = /^(key|json\(msg,#\))(?:(=|[<>]=?)#|in\(#(?:,#)*\))$/.exec(shape);
  if (match === null) return [];
  const time = { nowMs, zone: LOCAL_ZONE };
  const operands = parts.filter(isLiteral).map((part) => operandOf(part.replace(/^'/, ''), part.startsWith("'"), time));
  const path = match[1] === 'key' ? undefined : operands.shift();
  const test = match[2] === undefined ? listTest(operands) : relationTest(match[2] as Relation, operands[0] as Operand);
  if (path === undefined) return [{ path, test: wholeTextTest(test, operands) }];
  return path.type === 'text' ? [{ path: path.text, test }] : [];
}

/** Applies one condition. Returns whether every record that passes the pushdown also meets the condition. */
function push(pushdown: Pushdown, [column, ...rest]: readonly string[], nowMs: number): boolean {
  const condition = (column === 'timespan' ? rest.map((part) => withMillis(part, nowMs)) : rest).join(' ');
  if (column === 'partition' && /^(?:==? \d+|in \( \d+(?: , \d+)* \))$/.test(condition)) {
    const listed = (condition.match(/\d+/g) ?? []).map(Number);
    pushdown.partitions = listed.filter((partition) => pushdown.partitions?.includes(partition) ?? true);
    return true;
  }
  if (column === 'msg' && rest.length === 2 && condition.startsWith("like '")) {
    const literals = condition.slice("like '".length).split(/[%_]/);
    pushdown.patterns.push(...literals.filter((text) => text !== '').map(containsTest));
    return false;
  }
  const interval = intervalOf(condition);
  if (interval === undefined || (column !== 'offset' && column !== 'timespan')) return false;
  pushdown[column].min = Math.max(pushdown[column].min, interval.min);
  pushdown[column].max = Math.min(pushdown[column].max, interval.max);
  return true;
}

export function planPushdown({ tokens, tables }: Statement, nowMs: number): Pushdown {
  const all = () => ({ min: Number.NEGATIVE_INFINITY, max: Number.POSITIVE_INFINITY });
  const pushdown: Pushdown = {
    partitions: undefined,
    offset: all(),
    timespan: all(),
    patterns: [],
    valueTests: [],
    limit: all().max,
  };
  const isOuter =
    (...words: string[]) =>
    (token: Token) =>
      token.depth === 0 && is(token, ...words);
  const from = tokens.findIndex(isOuter('from'));
  const where = tokens.findIndex(isOuter('where'));
  const clause = tokens.findIndex(isOuter(...CLAUSES));
  const end = clause < 0 ? tokens.length : clause;
  const hasJoin = tokens.slice(from, where < 0 ? end : where).some((token) => is(token, ',', 'join'));
  const hasSubquery = tokens.some((token, i) => i > 0 && is(token, 'select'));
  const conditions = where < 0 ? [] : tokens.slice(where + 1, end);
  if (tables.length !== 1 || hasJoin || hasSubquery || conditions.some(isOuter('or', 'case'))) return pushdown;
  const pushed = where < 0 ? [] : conjuncts(conditions).map((parts) => push(pushdown, parts, nowMs));
  const tested = tokens.some(({ kind, text }) => kind !== 'string' && ROW_IDS.includes(text))
    ? []
    : conjuncts(conditions);
  // The translation reports an invalid literal.
  pushdown.valueTests.push(...tested.flatMap((parts) => tryOr(() => valueTestsOf(parts, nowMs), [])));
  // Any function other than JSON() may be an aggregate, which needs all records.
  const columns = tokens.slice(0, from);
  const isPlain = columns.every(
    (token, i) => !is(token, 'distinct') && (!is(token, '(') || is(columns[i - 1], 'json')),
  );
  const clauses = tokens.slice(end).map(({ text }) => text);
  const limit = /^limit (\d+)$/.exec(clauses.join(' '));
  if (!pushed.includes(false) && isPlain && limit !== null) pushdown.limit = Number(limit[1]);
  return pushdown;
}
