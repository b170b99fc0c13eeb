/** The answers of the metadata shell as data: directories are objects, and files their text. */
import { EXIT } from '../../base/kts-error.ts';
import { CommandError, usageError } from '../../console/command-error.ts';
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

const ANSWERS: Readonly<Record<string, (node: MetadataNode) => unknown>> = {
  cat: dataOf,
  tree: dataOf,
  ls: (node) => node.text ?? node.names(),
};

/** The answer to one line. With several paths or a pattern it has a member for each node that was found. */
export function lineData(root: MetadataNode, line: readonly string[]): unknown {
  const { command, words } = parseShellLine(
    line,
    SHELL_COMMANDS.filter(({ needsShell }) => needsShell !== true),
  );
  const answer = ANSWERS[command.name];
  if (answer === undefined) throw usageError(`${command.name} has only text`, 'leave out --output, or use tree');
  const paths = words.length === 0 ? ['/'] : words;
  const found = paths.flatMap((path) => {
    const nodes = findNodes(root, path);
    if (nodes.length > 0) return nodes;
    const hint = 'kts metadata-shell ls /image shows what there is';
    throw new CommandError(`there is no ${path}`, { stage: 'run', exitCode: EXIT.notFound, hint });
  });
  const [first] = found;
  const isOne = paths.length === 1 && found.length === 1 && first !== undefined;
  if (isOne) return answer(first.node);
  return Object.fromEntries(found.map(({ path, node }) => [`/${path.join('/')}`, answer(node)]));
}
