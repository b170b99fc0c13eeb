/** The znode tree and ZooKeeper's rules for paths. */

export interface Znode {
  /** Null for a node without data. */
  readonly data: string | null;
  readonly version: number;
  /** Milliseconds since the epoch, or 0 if unknown. */
  readonly createdMs: number;
  readonly modifiedMs: number;
}

/** Every node by its path. The parents of each node are included. */
export type Tree = Map<string, Znode>;

export const ROOT = '/';

export function createZnode(data: string | null = null, version = 0): Znode {
  return { data, version, createdMs: 0, modifiedMs: 0 };
}

/** Adds a node, and nodes without data for missing parents. */
export function addZnode(tree: Tree, path: string, node: Znode = createZnode()): void {
  for (let slash = path.indexOf('/', 1); slash > 0; slash = path.indexOf('/', slash + 1)) {
    const parent = path.slice(0, slash);
    if (!tree.has(parent)) tree.set(parent, createZnode());
  }
  if (!tree.has(ROOT)) tree.set(ROOT, createZnode(''));
  tree.set(path, node);
}

/** Checks a path by ZooKeeper's rules. Returns the message of its shell, or null for a valid path. */
export function validatePath(path: string): string | null {
  if (!path.startsWith('/')) return 'Path must start with / character';
  if (path.length > 1 && path.endsWith('/')) return 'Path must not end with / character';
  if (path.includes('//')) return 'empty node name specified';
  if (/\/\.{1,2}(?:\/|$)/.test(path)) return 'relative paths not allowed';
  return null;
}

export function parentOf(path: string): string {
  return path.slice(0, path.lastIndexOf('/')) || ROOT;
}

/** The names of the direct children, sorted. */
export function childrenOf(tree: Tree, path: string): string[] {
  const prefix = path === ROOT ? ROOT : `${path}/`;
  const names: string[] = [];
  for (const other of tree.keys()) {
    if (other.length > prefix.length && other.startsWith(prefix) && !other.includes('/', prefix.length)) {
      names.push(other.slice(prefix.length));
    }
  }
  return names.sort();
}

/** The path and everything below it, sorted, each node before its children. */
export function withDescendants(tree: Tree, path: string): string[] {
  const prefix = path === ROOT ? ROOT : `${path}/`;
  const below = [...tree.keys()].filter((other) => other !== ROOT && other.startsWith(prefix));
  // The end of a name sorts first, so that /a/b comes before /a-b.
  const byNames = below.map((other) => [other.replaceAll('/', '\0'), other] as const);
  return [path, ...byNames.sort(([a], [b]) => (a < b ? -1 : 1)).map(([, other]) => other)];
}

export function childPath(path: string, name: string): string {
  return path === ROOT ? `/${name}` : `${path}/${name}`;
}
