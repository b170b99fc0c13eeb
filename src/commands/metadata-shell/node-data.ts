/**
 * Returns the results of metadata shell commands as data: a directory becomes an object, and a file becomes its text.
 */
import { EXIT } from '../../base/kts-error.ts';
import { CommandError, usageError } from '../../cli/command-error.ts';
import type { MetadataNode } from './node.ts';
import { findNodes } from './paths.ts';
import { parseShellLine, SHELL_COMMANDS } from './shell-commands.ts';

function dataOf(node: MetadataNode): unknown {
  if (node.text !== undefined) return node.text;
  const children = node.names().flatMap((name) => {
    const child = node.child(name);
    return child === undefined ? [] : [[name, dataOf(child)] as const];
  });
  return Object.fromEntries(children);
}

const DATA_HANDLERS: Readonly<Record<string, (node: MetadataNode) => unknown>> = {
  cat: dataOf,
  tree: dataOf,
  ls: (node) => node.text ?? node.names(),
};

/**
 * Returns the result of one command. With several paths or a pattern, the result has one property per matching node.
 */
export function lineData(root: MetadataNode, line: readonly string[]): unknown {
  const { command, words } = parseShellLine(
    line,
    SHELL_COMMANDS.filter(({ needsShell }) => needsShell !== true),
  );
  const handler = DATA_HANDLERS[command.name];
  if (handler === undefined)
    throw usageError(`${command.name} supports only text output`, 'omit --output, or use tree');
  const paths = words.length === 0 ? ['/'] : words;
  const found = paths.flatMap((path) => {
    const nodes = findNodes(root, path);
    if (nodes.length > 0) return nodes;
    const hint = 'kts metadata-shell ls /image lists the top-level entries';
    throw new CommandError(`${path} does not exist`, { stage: 'run', exitCode: EXIT.notFound, hint });
  });
  const [first] = found;
  const isOne = paths.length === 1 && found.length === 1 && first !== undefined;
  if (isOne) return handler(first.node);
  return Object.fromEntries(found.map(({ path, node }) => [`/${path.join('/')}`, handler(node)]));
}
