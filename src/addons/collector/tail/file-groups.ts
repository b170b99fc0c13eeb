/** Expands file groups to the directories that hold their files, each with a test for file names, and compiles exclusions. */
import { basename, dirname, join, parse, resolve, sep } from 'node:path';
import { EXIT, KtsError } from '../../../base/kts-error.ts';
import type { FollowedFiles } from '../../../runtime/files/followed-files.ts';
import type { FileGroup } from './options.ts';
import { hasPortNumber, originalNames } from './rotated-names.ts';

export interface Group {
  readonly index: number;
  /** Identifies the group across restarts: its absolute glob or directory. */
  readonly key: string;
  readonly headers: Readonly<Record<string, string>>;
  matches(fileName: string): boolean;
  /** Returns the directories that may hold the group's files. They need not exist. */
  directories(files: DirectoryReader): string[];
}

export type DirectoryReader = Pick<FollowedFiles, 'list' | 'subdirectories'>;

const WILDCARD = /[*?[{]/;
/** A character class, a list of alternatives, or any other character. */
const GLOB_TOKEN = /\[[!^]?\]?[^\]]*\]|\{[^{}]*,[^{}]*\}|\*+|./gsu;

function globSource(glob: string): string {
  return glob.replace(GLOB_TOKEN, (token) => {
    if (token[0] === '*') return '.*';
    if (token === '?') return '.';
    if (token.length === 1 || !WILDCARD.test(token)) return token.replace(/[$()+.[\\\]^{|}]/, '\\$&');
    const inner = token.slice(1, -1);
    if (token[0] === '{') return `(?:${inner.split(',').map(globSource).join('|')})`;
    return `[${inner.replace(/[[\\\]]/g, '\\$&').replace(/^!/, '^')}]`;
  });
}

/** As in a shell, a wildcard does not match a leading dot. A name that contains wildcard characters matches itself. */
function nameTest(glob: string): (name: string) => boolean {
  if (!WILDCARD.test(glob)) return (name) => name === glob;
  let regex: RegExp;
  try {
    regex = new RegExp(`^${glob.startsWith('.') ? '' : '(?!\\.)'}${globSource(glob)}$`, 'su');
  } catch (cause) {
    const hint = 'a range in brackets must ascend, as in [0-9]';
    throw new KtsError(`invalid glob '${glob}'`, { hint, exitCode: EXIT.usage, cause });
  }
  return (name) => name === glob || regex.test(name);
}

function descendants(files: DirectoryReader, directory: string): string[] {
  const names = files.subdirectories(directory).filter((name) => !name.startsWith('.'));
  return [directory, ...names.flatMap((name) => descendants(files, join(directory, name)))];
}

function directoryStep(segment: string): (files: DirectoryReader, directory: string) => string[] {
  if (segment === '**') return descendants;
  if (!WILDCARD.test(segment)) return (_, directory) => [join(directory, segment)];
  const matches = nameTest(segment);
  return (files, directory) => (files.list(directory) ?? []).filter(matches).map((name) => join(directory, name));
}

function globGroup(glob: string): Pick<Group, 'key' | 'matches' | 'directories'> {
  const key = resolve(glob.endsWith(`${sep}**`) || glob === '**' ? join(glob, '*') : glob);
  const { root, base } = parse(key);
  const steps = dirname(key).slice(root.length).split(sep).filter(Boolean).map(directoryStep);
  return {
    key,
    matches: nameTest(base),
    directories: (files) => steps.reduce((found, step) => found.flatMap((parent) => step(files, parent)), [root]),
  };
}

export function compileGroup(group: FileGroup, index: number): Group {
  if (typeof group === 'string') return { index, headers: {}, ...globGroup(group) };
  const headers = group.headers ?? {};
  if ('glob' in group) return { index, headers, ...globGroup(group.glob) };
  const key = resolve(group.directory);
  return { index, headers, key, matches: (name) => group.matches(name), directories: () => [key] };
}

/** Whether the glob matches the path or one of its directories. A glob without a separator tests only the file name. */
function pathTest(glob: string): (path: string) => boolean {
  const segmentsOf = (path: string) => path.split(sep).filter(Boolean);
  const native = glob.replaceAll('/', sep);
  if (!native.includes(sep)) {
    const matches = nameTest(glob);
    return (path) => matches(basename(path));
  }
  const segments = segmentsOf(native.startsWith(`**${sep}`) ? native : resolve(native));
  const tests = segments.map((segment) => (segment === '**' ? undefined : nameTest(segment)));
  return (path) => {
    const names = segmentsOf(path);
    /** The numbers of names that the segments so far can match, in ascending order. */
    let ends = [0];
    for (const test of tests) {
      const [first] = ends;
      if (first === undefined) return false;
      ends = test
        ? ends.filter((at) => at < names.length && test(names[at] as string)).map((at) => at + 1)
        : Array.from({ length: names.length - first + 1 }, (_, skipped) => first + skipped);
    }
    return ends.length > 0;
  };
}

/** Returns a test for the paths that a glob matches, and for their rotated files. */
export function compileExclusions(globs: readonly string[]): (path: string) => boolean {
  if (globs.length === 0) return () => false;
  const tests = globs.map(pathTest);
  return (path) => {
    const name = basename(path);
    // logrotate's counter reaches three digits, as in debug.log.365, but it follows the whole name.
    const originals = originalNames(name)
      .filter((original) => name.startsWith(original) || !hasPortNumber(name))
      .map((original) => join(dirname(path), original));
    return [path, ...originals].some((candidate) => tests.some((test) => test(candidate)));
  };
}
