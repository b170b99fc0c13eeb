/** The comparisons of the filter language. Numbers compare numerically, also when they are written as strings. */
import { compileLinearSearch } from '../../../runtime/linear-regex.ts';
import { jsonText } from '../json-path.ts';
import { filterError, type Literal, type Operator } from './parse.ts';

export type ValueTest = (value: unknown) => boolean;

const KEYWORDS = new Map<string, unknown>([
  ['null', null],
  ['true', true],
  ['false', false],
]);

/** Returns undefined if the value is not a number or a string that holds a number. */
export function numberOf(value: unknown): number | bigint | undefined {
  if (typeof value === 'number' || typeof value === 'bigint') return value;
  if (typeof value !== 'string' || value.length > 64) return undefined;
  if (/^-?\d{16,}$/.test(value)) return BigInt(value);
  return /^-?\d+(?:\.\d+)?(?:e[+-]?\d+)?$/i.test(value) ? Number(value) : undefined;
}

function textTest(test: (text: string) => boolean): ValueTest {
  return (value) => value !== null && test(typeof value === 'string' ? value : jsonText(value));
}

function regexTest(pattern: string): ValueTest {
  try {
    return textTest(compileLinearSearch(pattern));
  } catch (error) {
    const problem = `'${pattern}' is not a regular expression: ${(error as Error).message}`;
    throw filterError(problem, 'filters use RE2 syntax, which has no lookaround and no backreferences');
  }
}

/** Returns a function that gives -1, 0 or 1, or NaN if a value cannot be compared with the literal. */
function comparator({ text, isQuoted }: Literal): (value: unknown) => number {
  if (!isQuoted && KEYWORDS.has(text)) {
    const keyword = KEYWORDS.get(text);
    return (value) => (value === keyword || (keyword !== null && value === text) ? 0 : Number.NaN);
  }
  const number = numberOf(text);
  return (value) => {
    if (typeof value === 'string' && (isQuoted || number === undefined))
      return value < text ? -1 : Number(value > text);
    const actual = numberOf(value);
    if (actual === undefined || number === undefined) return Number.NaN;
    return actual < number ? -1 : Number(actual > number);
  };
}

export function valueTest(operator: Operator, literal: Literal): ValueTest {
  const { text } = literal;
  const compare = comparator(literal);
  switch (operator) {
    case 'contains':
      return textTest((value) => value.includes(text));
    case 'startswith':
      return textTest((value) => value.startsWith(text));
    case 'endswith':
      return textTest((value) => value.endsWith(text));
    case 'matches':
      return regexTest(text);
    case '=':
      return (value) => compare(value) === 0;
    case '<':
      return (value) => compare(value) < 0;
    case '<=':
      return (value) => compare(value) <= 0;
    case '>':
      return (value) => compare(value) > 0;
    case '>=':
      return (value) => compare(value) >= 0;
  }
}
