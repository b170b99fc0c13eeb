import { describe, expect, it } from 'vitest';
import { fileNode, fixedDirectory } from '../../../src/commands/metadata-shell/node.ts';
import { completePath, componentsOf, findNodes, patternOf } from '../../../src/commands/metadata-shell/paths.ts';

const root = fixedDirectory({
  image: () => fixedDirectory({ b1: () => fileNode('1'), b2: () => fileNode('2'), 'c(x)': () => fileNode('3') }),
  local: () => fixedDirectory({}),
});

describe('paths', () => {
  it.each([
    ['/a//b/./c/', ['a', 'b', 'c']],
    ['/a/../../b', ['b']],
    ['/', []],
  ])('splits %s into components', (path, components) => {
    expect(componentsOf(path)).toEqual(components);
  });

  it.each([
    ['b*', 'b2', true],
    ['b?', 'b', false],
    ['{b1,c}', 'b1', true],
    ['a.*', 'ab', false],
    ['{a', '{a', null],
    ['{{a}}', 'a', null],
    ['a,b}', 'a,b}', null],
    ['c\\(x\\)', 'c', null],
    ['c\\*d*', 'c*de', true],
  ])('matches the glob %s against %s: %s', (component, name, isMatch) => {
    expect(patternOf(component)?.test(name) ?? null).toBe(isMatch);
  });

  it('finds matching nodes in sorted order, and nothing below a file', () => {
    const paths = (path: string) => findNodes(root, path).map((found) => found.path.join('/'));
    expect(paths('/*/b*')).toEqual(['image/b1', 'image/b2']);
    expect(paths('/image/c(x)')).toEqual(['image/c(x)']);
    expect(paths('/image/b1/*')).toEqual([]);
    expect(paths('/')).toEqual(['']);
  });

  it('completes a path relative to the working directory', () => {
    expect(completePath(root, '', '/')).toEqual(['image/', 'local/']);
    expect(completePath(root, '/im', '/local')).toEqual(['/image/']);
    expect(completePath(root, '../image/b', '/local')).toEqual(['../image/b1 ', '../image/b2 ']);
    expect(completePath(root, '/nowhere/b', '/')).toEqual([]);
  });
});
