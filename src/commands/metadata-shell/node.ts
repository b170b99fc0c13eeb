/** A node in the metadata shell's tree. Directories create their children on demand. */

export interface MetadataNode {
  /** The content of a file; undefined for a directory. */
  readonly text?: string;
  /** Returns the sorted names of a directory's children. A file has none. */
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

/** A directory with one file per map entry. The map is built once, on first use. */
export function mapDirectory<V>(entries: () => ReadonlyMap<string, V>, textOf: (value: V) => string): MetadataNode {
  let cached: ReadonlyMap<string, V> | undefined;
  const all = (): ReadonlyMap<string, V> => {
    cached ??= entries();
    return cached;
  };
  return directoryNode(
    () => all().keys(),
    (name) => {
      const value = all().get(name);
      return value === undefined ? undefined : fileNode(textOf(value));
    },
  );
}

/** Yields the output of `tree`: each child as `name:`, followed by its content indented by two spaces. */
export function* linesOf(node: MetadataNode, indent = ''): Generator<string> {
  if (node.text !== undefined) yield `${indent}${node.text}`;
  for (const name of node.names()) {
    yield `${indent}${name}:`;
    const child = node.child(name);
    if (child !== undefined) yield* linesOf(child, `${indent}  `);
  }
}
