/** A node of the metadata shell's tree. Directories make their children when they are asked for. */

export interface MetadataNode {
  /** The content of a file; undefined for a directory. */
  readonly text?: string;
  /** The children of a directory, sorted; files have none. */
  readonly names: () => readonly string[];
  readonly child: (name: string) => MetadataNode | undefined;
}

export function fileNode(text: string): MetadataNode {
  return { text, names: () => [], child: () => undefined };
}

export function directoryNode(
  names: () => Iterable<string>,
  child: (name: string) => MetadataNode | undefined,
): MetadataNode {
  return { names: () => [...names()].sort(), child };
}

/** A directory whose children have fixed names. */
export function fixedDirectory(children: Readonly<Record<string, () => MetadataNode>>): MetadataNode {
  return directoryNode(
    () => Object.keys(children),
    (name) => (Object.hasOwn(children, name) ? children[name]?.() : undefined),
  );
}

/** A directory with a file for each entry of a map, which is made once. */
export function mapDirectory<V>(entries: () => ReadonlyMap<string, V>, textOf: (value: V) => string): MetadataNode {
  let made: ReadonlyMap<string, V> | undefined;
  const all = (): ReadonlyMap<string, V> => {
    made ??= entries();
    return made;
  };
  return directoryNode(
    () => all().keys(),
    (name) => {
      const value = all().get(name);
      return value === undefined ? undefined : fileNode(textOf(value));
    },
  );
}

/** The lines of `tree` and `cat`: directories as `name:`, and what is in them indented by two blanks. */
export function* linesOf(node: MetadataNode, indent = ''): Generator<string> {
  if (node.text !== undefined) yield `${indent}${node.text}`;
  for (const name of node.names()) {
    yield `${indent}${name}:`;
    const child = node.child(name);
    if (child !== undefined) yield* linesOf(child, `${indent}  `);
  }
}
