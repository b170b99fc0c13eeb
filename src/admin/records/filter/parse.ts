/**
 * The parser of the record filter language: comparisons such as `value.total > 100` and plain search terms, combined with
 * `and`, `or`, `not` and parentheses. A filter is data and is never evaluated as code.
 */
import { EXIT, KtsError } from '../../../base/kts-error.ts';
import { type PathStep, parsePath } from '../json-path.ts';
import type { Relation } from '../values/compare.ts';

export const MAX_FILTER_LENGTH = 4096;
export const MAX_DEPTH = 32;

export interface Field {
  readonly name: 'key' | 'value' | 'header' | 'topic' | 'partition' | 'offset' | 'timestamp' | 'size';
  readonly path: readonly PathStep[];
  /** Set for `unquote(key)` and `unquote(value)`. */
  readonly isUnquoted: boolean;
}

export interface Literal {
  readonly text: string;
  /** Without quotes, `null`, `true` and `false` are keywords. */
  readonly isQuoted: boolean;
}

export type TextOperator = 'contains' | 'startswith' | 'endswith' | 'matches';
type Operator = Relation | TextOperator;

export interface Comparison {
  readonly field: Field;
  readonly operator: Operator;
  readonly literal: Literal;
}

export type Expression =
  | { readonly kind: 'and' | 'or'; readonly operands: readonly Expression[] }
  | { readonly kind: 'not'; readonly operand: Expression }
  | { readonly kind: 'text'; readonly text: string; readonly hint: string | undefined }
  | { readonly kind: 'exists'; readonly field: Field }
  | ({ readonly kind: 'compare' } & Comparison);

const FIELD = /(?:key|value|headers?|topic|partition|offset|timestamp|size)\b/iy;
const UNQUOTED_FIELD = /unquote\s*\(\s*(?:key|value)\s*\)/iy;
const OPERATOR =
  /==|!=|<>|<=|>=|=~|!~|[=<>~]|(?:not\s+)?(?:contains|startswith|endswith|matches|in|exists)\b|is(?:\s+not)?\b/iy;
/** Without this check, `unquote(msg) = 1` and `json_unquote(key) = 1` would be searches for four terms. */
const OTHER_UNQUOTE = new RegExp(
  String.raw`(?:json_)?(?:unquote\(\s*)+(?:msg|${FIELD.source})[^()]*\)+(?:[.[]\S*?)?\s*(?:${OPERATOR.source})`,
  'iy',
);
const QUOTED = /"(?:[^"\\]|\\.)*"|'(?:[^'\\]|\\.)*'/sy;
const QUOTED_TERM = new RegExp(`(?:${QUOTED.source})(?=[\\s)]|$)`, 'sy');
/** One value despite its space, so that a printed time can be pasted. */
const DATE_WITH_TIME = /\d{4}[-/]\d\d?[-/]\d\d? \d\d?:\d\d[^\s()\],]*(?: ?(?:UTC|GMT|[+-]\d)[^\s()\],]*)?/y;
/** The name in `n>998`. Such a term is valid, because logs contain text such as `level=error`. */
const COMPARED_NAME = /[\p{L}_$@][\p{L}\p{N}_$@.*[\]-]*(?=\s*(?:!?[=~]|[<>]))/uy;
const ALIASES: Readonly<Record<string, string>> = {
  '==': '=',
  is: '=',
  '!=': 'not =',
  '<>': 'not =',
  'is not': 'not =',
  '~': 'matches',
  '=~': 'matches',
  '!~': 'not matches',
};
const ESCAPES: Readonly<Record<string, string>> = { n: '\n', r: '\r', t: '\t' };
const EXAMPLE = 'for example: value.status = "failed" and partition in (0, 1)';

export function filterError(problem: string, hint = EXAMPLE): KtsError {
  return new KtsError(`invalid filter: ${problem}`, { exitCode: EXIT.usage, hint });
}

/** Other backslashes are kept, so that a regex such as "\d+" needs no double escaping. */
function unquote(quoted: string): string {
  return quoted.slice(1, -1).replace(/\\(["'\\nrt])/g, (_, character: string) => ESCAPES[character] ?? character);
}

class Parser {
  readonly #text: string;
  #at = 0;

  constructor(text: string) {
    this.#text = text;
  }

  parse(): Expression {
    const expression = this.#or(0);
    if (!this.#sees(/$/y)) throw this.#expected('the end of the filter');
    return expression;
  }

  #take(pattern: RegExp): string | undefined {
    while (/\s/.test(this.#text[this.#at] ?? '')) this.#at++;
    pattern.lastIndex = this.#at;
    const token = pattern.exec(this.#text)?.[0];
    this.#at += token?.length ?? 0;
    return token;
  }

  #sees(pattern: RegExp): boolean {
    const token = this.#take(pattern);
    this.#at -= token?.length ?? 0;
    return token !== undefined;
  }

  #expected(what: string, hint?: string): KtsError {
    const rest = this.#text.slice(this.#at, this.#at + 20);
    return filterError(
      `expected ${what} ${rest === '' ? 'at the end' : `at position ${this.#at + 1}, near '${rest}'`}`,
      hint,
    );
  }

  #or(depth: number): Expression {
    const operands = [this.#and(depth)];
    while (this.#take(/or(?=[\s(]|$)|\|\|/iy)) operands.push(this.#and(depth));
    return operands.length === 1 ? (operands[0] as Expression) : { kind: 'or', operands };
  }

  /** `and` is optional between conditions. */
  #and(depth: number): Expression {
    const operands = [this.#condition(depth)];
    while (this.#take(/and(?=[\s(]|$)|&&/iy) || !this.#sees(/or(?=[\s(]|$)|\|\||\)|$/iy)) {
      operands.push(this.#condition(depth));
    }
    return operands.length === 1 ? (operands[0] as Expression) : { kind: 'and', operands };
  }

  #condition(depth: number): Expression {
    if (depth > MAX_DEPTH) throw filterError(`it is nested more than ${MAX_DEPTH} levels deep`, 'remove parentheses');
    if (this.#take(/not(?=[\s(])/iy)) return { kind: 'not', operand: this.#condition(depth + 1) };
    if (!this.#take(/\(/y)) return this.#comparison() ?? this.#searchTerm();
    const inner = this.#or(depth + 1);
    if (!this.#take(/\)/y)) throw this.#expected("')'");
    return inner;
  }

  #field(): Field | undefined {
    const call = this.#take(UNQUOTED_FIELD);
    if (call === undefined && this.#sees(OTHER_UNQUOTE))
      throw this.#expected('unquote(key) or unquote(value)', 'for example: unquote(value).status = paid');
    const written = call === undefined ? this.#take(FIELD) : /key|value/i.exec(call)?.[0];
    const name = written?.toLowerCase().replace('headers', 'header') as Field['name'] | undefined;
    if (name === undefined) return undefined;
    const { steps, end } = parsePath(this.#text, this.#at);
    this.#at = end;
    return { name, path: steps, isUnquoted: call !== undefined };
  }

  /** Returns undefined, and consumes nothing, unless a field and an operator follow. */
  #comparison(): Expression | undefined {
    const start = this.#at;
    const field = this.#field();
    if (field === undefined) return undefined;
    const { name, path } = field;
    const written = this.#take(OPERATOR)?.toLowerCase().replace(/\s+/, ' ');
    if (written === undefined) {
      if (path.length > 0) throw this.#expected('an operator such as =, >, contains or exists');
      this.#at = start;
      return undefined;
    }
    if (path.length > 0 && !['key', 'value', 'header'].includes(name)) throw filterError(`${name} has no fields`);
    const operator = ALIASES[written] ?? written;
    const expression = written.startsWith('is')
      ? this.#identity(field)
      : this.#operation(field, operator.replace('not ', ''));
    return operator.startsWith('not ') ? { kind: 'not', operand: expression } : expression;
  }

  /** As in SQL, `is null` is also true for a missing field. */
  #identity(field: Field): Expression {
    const isNull = this.#take(/null(?=[\s)]|$)/iy) !== undefined;
    const literal = isNull ? { text: 'null', isQuoted: false } : this.#literal();
    const equality: Expression = { kind: 'compare', field, operator: '=', literal };
    return isNull
      ? { kind: 'or', operands: [equality, { kind: 'not', operand: { kind: 'exists', field } }] }
      : equality;
  }

  #operation(field: Field, operator: string): Expression {
    if (operator === 'exists') return { kind: 'exists', field };
    if (operator !== 'in') return { kind: 'compare', field, operator: operator as Operator, literal: this.#literal() };
    if (!this.#take(/[([]/y)) throw this.#expected("'('");
    const operands: Expression[] = [];
    do operands.push(this.#operation(field, '='));
    while (this.#take(/,/y));
    if (!this.#take(/[)\]]/y)) throw this.#expected("',' or ')'");
    return { kind: 'or', operands };
  }

  #literal(): Literal {
    const quoted = this.#take(QUOTED);
    if (quoted !== undefined) return { text: unquote(quoted), isQuoted: true };
    if (this.#sees(/["']/y)) throw this.#expected('a closing quote for the string');
    const text = this.#take(DATE_WITH_TIME) ?? this.#take(/[^\s()\],=<>][^\s()\],]*/y);
    if (text === undefined) throw this.#expected('a value');
    return { text, isQuoted: false };
  }

  /** Quotes delimit a term only if they enclose all of it, so that JSON such as `"id":7` can be pasted. */
  #searchTerm(): Expression {
    const quoted = this.#take(QUOTED_TERM);
    COMPARED_NAME.lastIndex = this.#at;
    const name = quoted === undefined ? COMPARED_NAME.exec(this.#text)?.[0] : undefined;
    const text = quoted === undefined ? this.#take(/[^\s()]+/y) : unquote(quoted);
    if (text === undefined) throw this.#expected('a condition');
    if (this.#sees(/(?:[=!<>]=|[=<>~])\s|(?:contains|startswith|endswith|matches)\s+["']/iy)) {
      const hint = `for a JSON field, write value.${text}; to search for text, put all of it in quotes`;
      throw filterError(`unknown field '${text}'`, hint);
    }
    const hint = name && `the filter searches for '${name}' as text; to compare a JSON field, write value.${name}`;
    return { kind: 'text', text, hint };
  }
}

export function parseFilter(text: string): Expression {
  if (text.length > MAX_FILTER_LENGTH) throw filterError(`it exceeds ${MAX_FILTER_LENGTH} characters`, 'shorten it');
  return new Parser(text).parse();
}
