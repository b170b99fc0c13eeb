/** Compiles one comparison of a filter to a test of values. */
import { stringContent, type TextTest, withUnescaped } from '../../../base/json-escapes.ts';
import { compileLinearSearch } from '../../../runtime/linear-regex.ts';
import { operandOf, relationTest, textOf, type ValueTest, wholeTextTest } from '../values/compare.ts';
import type { TimeContext } from '../values/moment.ts';
import { type Comparison, filterError, type TextOperator } from './parse.ts';

function regexTest(pattern: string): TextTest {
  try {
    return compileLinearSearch(pattern);
  } catch (error) {
    const problem = `'${pattern}' is not a regular expression: ${(error as Error).message}`;
    throw filterError(problem, 'filters use RE2 syntax, which has no lookaround and no backreferences');
  }
}

const TEXT_TESTS: Readonly<Record<TextOperator, (wanted: string) => TextTest>> = {
  contains: (wanted) => (text) => text.includes(wanted),
  startswith: (wanted) => (text) => text.startsWith(wanted),
  endswith: (wanted) => (text) => text.endsWith(wanted),
  matches: regexTest,
};

function isTextOperator(operator: string): operator is TextOperator {
  return operator in TEXT_TESTS;
}

/** A regex such as `^[^"]` tests for the quotes of a JSON string, so they must stay. */
const EXCLUDES_QUOTE = /\[\^[^\]]*"/;

/** Extends a test to the content of a JSON string, which is what a schema decodes a string to. */
function withContent(stored: TextTest, plain: TextTest): TextTest {
  return (text) => {
    if (stored(text)) return true;
    const content = stringContent(text);
    return content !== undefined && plain(content);
  };
}

export function valueTest({ field, operator, literal }: Comparison, context: TimeContext): ValueTest {
  const { text, isQuoted } = literal;
  const isWhole = field.path.length === 0 && (field.name === 'key' || field.name === 'value');
  if (isTextOperator(operator)) {
    const plain = TEXT_TESTS[operator](text);
    // The escapes of a field were resolved when its document was parsed.
    const stored = isWhole || field.name === 'header' ? withUnescaped(plain) : plain;
    const keepsQuotes = !isWhole || operator === 'contains' || (operator === 'matches' && EXCLUDES_QUOTE.test(text));
    const test = keepsQuotes ? stored : withContent(stored, plain);
    return (value) => value !== null && test(textOf(value));
  }
  if (text === 'null' && !isQuoted) return (value) => value === null && operator.endsWith('=');
  const operand = operandOf(text, isQuoted, context);
  const exact = relationTest(operator, operand);
  // Keywords ignore case, as in SQL. TRUE also equals the string that is written like it.
  const isKeyword = !isQuoted && operand.type === 'text' && /^(?:true|false)$/i.test(text);
  const keyword = isKeyword ? relationTest(operator, operandOf(text.toLowerCase(), false, context)) : undefined;
  const test: ValueTest = keyword === undefined ? exact : (value) => exact(value) || keyword(value);
  return isWhole ? wholeTextTest(test, [operand]) : test;
}
