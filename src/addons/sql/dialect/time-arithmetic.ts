/** Rejects arithmetic on times. They are text, so SQLite would compute with their years. */
import { TIME_RESULTS } from '../functions/times.ts';
import { sqlError } from '../sql-error.ts';
import { fieldCall, type SqlNode, type SyntaxTree, withoutParentheses } from '../syntax-tree.ts';

export const TIME_HINT = "use date_diff('minute', a, b), or date_add(a, '1 day')";
/** These return one of their first argument's values. */
const PASSING = ['min', 'max', 'lag', 'lead', 'first_value', 'last_value', 'coalesce', 'ifnull', 'arg_max', 'arg_min'];

/** `timePaths` are the fields that hold times. It is undefined for a statement without fields. */
export function rejectTimeArithmetic({ sql, root }: SyntaxTree, timePaths: ReadonlySet<string> | undefined): void {
  const isTime = (operand: SqlNode | undefined): boolean => {
    const node = operand && withoutParentheses(operand);
    if (node?.type === 'column') return node.name === 'date' && timePaths !== undefined;
    if (node?.type !== 'call') return false;
    const path = fieldCall(node)?.path;
    if (path !== undefined) return timePaths?.has(path) ?? false;
    return TIME_RESULTS.includes(node.name) || (PASSING.includes(node.name) && isTime(node.children[0]));
  };
  for (const pending: SqlNode[] = [root]; pending.length > 0; ) {
    const node = pending.pop() as SqlNode;
    const [left, right] = node.children;
    const isOperation = node.type === 'numeric' && /^\s*[-+*/%]\s*$/.test(sql.slice(left?.end, right?.start ?? 0));
    const isSum = node.type === 'call' && ['sum', 'avg', 'total'].includes(node.name);
    if ((isOperation || isSum) && (isTime(left) || isTime(right))) {
      throw sqlError('arithmetic does not apply to times', TIME_HINT);
    }
    pending.push(...node.children);
  }
}
