import { describe, expect, it } from 'vitest';
import { splitLine } from '../../../src/commands/zk-cli/zk-shell.ts';
import {
  addZnode,
  childrenOf,
  createZnode,
  type Tree,
  validatePath,
  withDescendants,
} from '../../../src/commands/zk-cli/znode.ts';

function grown(...paths: readonly string[]): Tree {
  const tree: Tree = new Map();
  for (const path of paths) addZnode(tree, path, createZnode('x'));
  return tree;
}

describe('the tree', () => {
  it('creates the parents of an added znode', () => {
    const tree = grown('/brokers/topics/a/partitions/0/state', '/brokers/topics/ab');
    expect(childrenOf(tree, '/')).toEqual(['brokers']);
    expect(childrenOf(tree, '/brokers/topics')).toEqual(['a', 'ab']);
    expect(tree.get('/brokers/topics/a')?.data).toBeNull();
    expect(tree.get('/brokers/topics/ab')?.data).toBe('x');
  });

  it('lists each znode before its descendants', () => {
    const tree = grown('/b/y', '/b/x', '/a');
    expect(withDescendants(tree, '/')).toEqual(['/', '/a', '/b', '/b/x', '/b/y']);
    expect(withDescendants(tree, '/b')).toEqual(['/b', '/b/x', '/b/y']);
    expect(withDescendants(grown('/b-c', '/b/x', '/b'), '/')).toEqual(['/', '/b', '/b/x', '/b-c']);
  });

  it.each([
    ['/', null],
    ['/a/b', null],
    ['a', 'Path must start with / character'],
    ['/a/', 'Path must not end with / character'],
    ['/a//b', 'empty node name specified'],
    ['/a/../b', 'relative paths not allowed'],
  ])('validates the path %s', (path, fault) => {
    expect(validatePath(path)).toBe(fault);
  });
});

it('splits a line at whitespace outside quotes', () => {
  expect(splitLine('  create /a "two words" \'x y\' z')).toEqual(['create', '/a', 'two words', 'x y', 'z']);
});
