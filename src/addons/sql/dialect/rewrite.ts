/**
 * Writes a statement in SQLite's dialect. Fields become calls of `JSON()`, so that later steps see only that form. The
 * everyday syntax of PostgreSQL, DuckDB, Flink and ksqlDB becomes calls of functions. A statement that has neither keeps
 * its text and its meaning.
 */

import { BUILT_IN_COLUMNS, isBuiltInColumn } from '../../../admin/records/columns/built-in-columns.ts';
import type { Bindings, Field } from '../fields/resolve.ts';
import { sqlError } from '../sql-error.ts';
import { quotedName, quotedText } from '../syntax/tokens.ts';
import {
  type CallNode,
  type ColumnNode,
  INTEGER_COLUMNS,
  nodesIn,
  type QueryNode,
  type SqlNode,
  type SyntaxTree,
  spliced,
  type TableReference,
  withoutParentheses,
} from '../syntax/tree.ts';
import { rewriteCall, rewriteCast, timeConversion } from './calls.ts';
import { standardName } from './function-names.ts';

/** SQLite's own current time is UTC without a zone, which the time functions would take for local time. */
export const CURRENT_TIMES: ReadonlyMap<string, string> = new Map([
  ['current_timestamp', 'now()'],
  ['current_date', "date_trunc('day', now())"],
]);
/** These need numbers, and reject strings that hold one, such as Protobuf's 64-bit integers. */
export const PERCENTILES: readonly string[] = ['median', 'percentile', 'percentile_cont', 'percentile_disc'];

export function isInterval(node: SqlNode | undefined): boolean {
  const inner = node && withoutParentheses(node);
  return inner?.type === 'string' && inner.form === 'interval';
}

function currentTimeOf(node: SqlNode): string | undefined {
  return node.type === 'column' && node.table === undefined ? CURRENT_TIMES.get(node.name) : undefined;
}

/** Returns the newest record of each key. A key whose newest record is a tombstone has none. */
function latestRows(topic: string): string {
  // Offsets order the records of a partition. Only timestamps can order those of different partitions.
  const ofPartitions = `select *, max("offset") from ${topic} where key is not null group by key, "partition"`;
  const newest = `select *, max(timespan) from (${ofPartitions}) group by key`;
  return `(select ${BUILT_IN_COLUMNS.map(quotedName)} from (${newest}) where msg is not null)`;
}

function hasCount(node: SqlNode): boolean {
  if (node.type === 'call' && standardName(node) === 'count') return !node.hasWindow;
  return (node.type === 'group' || node.type === 'arithmetic') && node.children.some(hasCount);
}

/** Returns the nodes of the subqueries that supply one value, and of the WITH queries that they read. */
function nodesOfValues(queries: readonly QueryNode[]): Set<SqlNode> {
  const nodes = new Set<SqlNode>(queries.filter(({ role }) => role === 'value'));
  // The set grows while it is iterated.
  for (const node of nodes) {
    for (const child of node.children) nodes.add(child);
    if (node.type === 'table' && node.table?.query !== undefined) nodes.add(node.table.query);
  }
  return nodes;
}

/** Returns the dividend of `n / 10 * 10`, which rounds `n` down to a bucket. */
function bucketedValue(sql: string, node: SqlNode): SqlNode[] {
  if (node.type !== 'arithmetic' || node.operator !== '*') return [];
  const textOf = (operand?: SqlNode) => operand && sql.slice(operand.start, operand.end);
  return node.children.map(withoutParentheses).flatMap((quotient, i) => {
    const isBucket =
      quotient.type === 'arithmetic' &&
      quotient.operator === '/' &&
      textOf(quotient.children[1]) === textOf(node.children[1 - i]);
    return isBucket ? quotient.children.slice(0, 1) : [];
  });
}

class Rewriter {
  /** Whether anything but the quotes around a topic has changed. */
  hasRewritten = false;
  readonly #sql: string;
  readonly #bindings: Bindings;
  readonly #keepsNames: boolean;
  readonly #rendered = new Map<SqlNode, string>();
  /** In a statement without fields, a quotient of these nodes stays whole even if it has a count. */
  readonly #wholeDividends: ReadonlySet<SqlNode>;

  constructor({ sql, root, queries }: SyntaxTree, bindings: Bindings, keepsNames: boolean) {
    this.#sql = sql;
    this.#bindings = bindings;
    this.#keepsNames = keepsNames;
    this.#wholeDividends = nodesOfValues(queries).union(
      new Set(nodesIn(root).flatMap((node) => bucketedValue(sql, node))),
    );
    // Children come first, so that a long chain of operators needs no deep stack.
    for (const node of nodesIn(root).reverse()) this.#rendered.set(node, this.#textOf(node));
  }

  readonly render = (node: SqlNode): string => this.#rendered.get(node) as string;

  #textOf(node: SqlNode): string {
    if (node.type === 'query') return this.#renderQuery(node);
    if (node.type === 'table' && node.table?.topic !== undefined && !node.table.isLatest)
      return quotedName(node.table.topic);
    const text = this.#rewritten(node);
    if (text === undefined) return spliced(this.#sql, node, (child) => this.#operand(child, node));
    this.hasRewritten = true;
    // The spaces keep a call apart from a keyword, as in `where(a)::int`.
    return ` ${text} `;
  }

  #source({ start, end }: SqlNode): string {
    return this.#sql.slice(start, end);
  }

  /** SQLite names a result column after its text. A column whose text is rewritten keeps the name that the user wrote. */
  #renderQuery(query: QueryNode): string {
    const items = query.selects.flatMap((select) => (select.isValues ? [] : select.items));
    const unnamed = new Set(items.flatMap(({ value, alias }) => (value && alias === undefined ? [value] : [])));
    return spliced(this.#sql, query, (child) => {
      const rendered = this.render(child);
      const needsName = this.#keepsNames && unnamed.has(child) && rendered !== this.#source(child);
      return needsName ? `${rendered} as ${quotedName(this.#nameOf(child))} ` : rendered;
    });
  }

  /** As in any SQL, `customer.country` is named `country`. `value.key` keeps its prefix, which tells it from `key`. */
  #nameOf(node: SqlNode): string {
    if (node.type !== 'column' || node.parts.some((part) => part.startsWith('['))) return this.#source(node);
    return node.parts.length > 1 && isBuiltInColumn(node.name) ? this.#source(node) : (node.parts.at(-1) as string);
  }

  #rewritten(node: SqlNode): string | undefined {
    const [first, second] = node.children as [SqlNode, SqlNode | undefined];
    switch (node.type) {
      case 'column':
        return this.#column(node);
      case 'star':
        return this.#bindings.stars
          .get(node)
          ?.map(({ sql, name }) => `${sql} as ${quotedName(name)}`)
          .join(', ');
      case 'table':
        return node.table && this.#table(node.table, node);
      case 'string':
        return node.form && quotedText(node.text);
      case 'call':
        return this.#call(node);
      case 'cast':
        return rewriteCast(node, this.render);
      case 'like': {
        if (node.operator !== 'ilike' || second === undefined) return undefined;
        const rest = spliced(this.#sql, node, this.render, { start: second.end });
        return `lower(${this.render(first)}) ${node.isNegated ? 'not ' : ''}like lower(${this.render(second)})${rest}`;
      }
      case 'arithmetic':
        return second && this.#arithmetic(node.operator, first, second);
      default:
        return undefined;
    }
  }

  #column(node: ColumnNode): string | undefined {
    const { fields, positions, namesFields } = this.#bindings;
    const bound = positions.get(node)?.toString() ?? fields.get(node)?.sql;
    if (bound !== undefined) return bound;
    if (!node.hasOnlyDots) return node.parts.map(quotedName).join('.');
    return namesFields ? currentTimeOf(node) : undefined;
  }

  #table({ topic, name, alias, qualifier, isFunction }: TableReference, node: SqlNode): string | undefined {
    if (topic !== undefined) {
      const rows = latestRows(quotedName(topic));
      return alias === undefined ? `${rows} as ${quotedName(topic)}` : rows;
    }
    if (!isFunction || name !== 'unnest') return undefined;
    const elements = `json_each(${node.children.map(this.render).join(', ')})`;
    return qualifier === undefined || alias === undefined ? elements : `${elements} as ${quotedName(alias)}`;
  }

  #call(call: CallNode): string | undefined {
    const [argument] = call.children;
    const isSize = standardName(call) === 'length' && argument && this.#fieldOf(argument)?.values?.hasArrays;
    if (isSize) return `json_array_length(${spliced(this.#sql, call, this.render, { start: call.argumentsStart })}`;
    return rewriteCall(this.#sql, call, (child) => this.#operand(child, call));
  }

  #fieldOf(node: SqlNode): Field | undefined {
    return node.type === 'column' ? this.#bindings.fields.get(node) : undefined;
  }

  /** Adapts a value to the function that is applied to it. */
  #operand(child: SqlNode, parent: SqlNode): string {
    const text = this.render(child);
    const field = this.#fieldOf(child);
    const isTimespan = child.type === 'column' && child.name === 'timespan' && field === undefined;
    const conversion = isTimespan || field?.values?.hasNumbers ? timeConversion(parent, child) : undefined;
    if (conversion !== undefined) {
      this.hasRewritten = true;
      return ` ${conversion}(${text})`;
    }
    const isOfPercentile = parent.type === 'call' && PERCENTILES.includes(standardName(parent));
    return field !== undefined && isOfPercentile ? `(${text} + 0)` : text;
  }

  #arithmetic(operator: string, left: SqlNode, right: SqlNode): string | undefined {
    if ((operator === '+' || operator === '-') && isInterval(right)) {
      const time = currentTimeOf(left) ?? this.render(left);
      return `${operator === '+' ? 'date_add' : 'date_sub'}(${time}, ${this.render(right)})`;
    }
    const keepsFraction = operator === '/' && this.#keepsFraction(left, right);
    return keepsFraction ? `${this.render(left)} * 1.0 / ${this.render(right)}` : undefined;
  }

  /**
   * JSON does not tell 20 from 20.0, so SQLite would truncate the quotients of some prices. A statement without fields
   * keeps SQLite's whole quotients, with which people compute buckets and positions, except for those of `count()`.
   */
  #keepsFraction(left: SqlNode, right: SqlNode): boolean {
    const { namesFields } = this.#bindings;
    if (!namesFields) return !this.#wholeDividends.has(left) && (hasCount(left) || hasCount(right));
    const last = nodesIn(left).at(-1);
    const isBuiltIn = last?.type === 'column' && last.end === left.end && this.#fieldOf(last) === undefined;
    return !isBuiltIn || !INTEGER_COLUMNS.includes(last.name);
  }
}

const MAX_LATEST = 128;

export function rewrite(tree: SyntaxTree, bindings: Bindings): string {
  if (tree.tables.filter(({ isLatest }) => isLatest).length > MAX_LATEST)
    throw sqlError('it uses latest() too often', 'name it once in a WITH clause');
  const rewriter = new Rewriter(tree, bindings, false);
  return (rewriter.hasRewritten ? new Rewriter(tree, bindings, true) : rewriter).render(tree.root);
}
