/** Paths in the metadata shell. Components can contain the glob patterns `*`, `?` and `{a,b}`. */
import type { MetadataNode } from './node.ts';

const REGEX_SPECIAL = /[$()+.[\]^{|*?\\}]/;

/** Multiple slashes count as one. */
export function componentsOf(path: string): string[] {
  const components: string[] = [];
  for (const component of path.split('/')) {
    if (component === '..') components.pop();
    else if (component !== '' && component !== '.') components.push(component);
  }
  return components;
}

export function absolutePath(path: string, workingDirectory: string): string {
  return path.startsWith('/') ? path : `${workingDirectory}/${path}`;
}

/**
 * Compiles the glob in one path component. Returns null for a literal name. A malformed glob is treated as a literal.
 */
export function patternOf(component: string): RegExp | null {
  let isLiteral = true;
  let inGroup = false;
  let source = '';
  for (let at = 0; at < component.length; at++) {
    const char = component[at] as string;
    if (char === '{' && inGroup) return null;
    if (char === '*' || char === '?' || char === '{' || (inGroup && (char === ',' || char === '}'))) {
      isLiteral = false;
      if (char === '{' || char === '}') inGroup = char === '{';
      source += { '*': '.*', '?': '.', '{': '(?:(?:', ',': ')|(?:', '}': '))' }[char];
    } else {
      const escaped = char === '\\' && at + 1 < component.length ? (component[++at] as string) : char;
      source += REGEX_SPECIAL.test(escaped) ? `\\${escaped}` : escaped;
    }
  }
  return isLiteral || inGroup ? null : new RegExp(`^${source}$`);
}

export interface FoundNode {
  /** The path components, starting at the root. */
  readonly path: readonly string[];
  readonly node: MetadataNode;
}

/** Returns the nodes that match a path with globs, sorted by name. */
export function findNodes(root: MetadataNode, path: string): FoundNode[] {
  let found: FoundNode[] = [{ path: [], node: root }];
  for (const component of componentsOf(path)) {
    const pattern = patternOf(component);
    found = found.flatMap((parent) => {
      const names = pattern === null ? [component] : parent.node.names().filter((name) => pattern.test(name));
      return names.flatMap((name) => {
        const node = parent.node.child(name);
        return node === undefined ? [] : [{ path: [...parent.path, name], node }];
      });
    });
  }
  return found;
}

/** Returns the completions of a partial path. Directories end with a slash, and files with a space. */
export function completePath(root: MetadataNode, typed: string, workingDirectory: string): string[] {
  const typedDirectory = typed.slice(0, typed.lastIndexOf('/') + 1);
  const beginning = typed.slice(typedDirectory.length);
  let directory: MetadataNode | undefined = root;
  for (const name of componentsOf(absolutePath(typedDirectory, workingDirectory))) directory = directory?.child(name);
  const names = directory?.names().filter((name) => name.startsWith(beginning)) ?? [];
  return names.map((name) => `${typedDirectory}${name}${directory?.child(name)?.text === undefined ? '/' : ' '}`);
}
