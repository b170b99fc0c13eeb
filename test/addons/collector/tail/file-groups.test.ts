import { expect, it } from 'vitest';
import { compileExclusions, compileGroup } from '../../../../src/addons/collector/tail/file-groups.ts';
import { LogDirectory } from './log-directory.ts';

it.each([
  ['*.log', 'a b.log', true],
  ['*.log', '.a.log', false],
  ['*.log', 'axlog', false],
  ['a?.{log,out}', 'a1.out', true],
  ['a[!0-9].log', 'a1.log', false],
  ['a[1].log', 'a[1].log', true],
  ['a(+[.log', 'a(+[.log', true],
])('matches %s against %s: %s', (glob, name, matches) => {
  expect(compileGroup(`/logs/${glob}`, 0).matches(name)).toBe(matches);
});

it('expands wildcards in directories', () => {
  const tree: Record<string, string[]> = { '/logs': ['app1', 'db'], '/logs/app1': ['x', '.git'] };
  const list = (directory: string) => tree[directory] ?? [];
  const group = compileGroup('/logs/app*/**/*.log', 0);
  expect(group.directories({ list, subdirectories: list })).toEqual(['/logs/app1', '/logs/app1/x']);
});

it.each([
  ['debug*.log', '/logs/a/debug-1.log', true],
  ['debug.log', '/logs/debug.log.2.gz', true],
  ['debug.log', '/logs/debug.1.log', true],
  ['debug.log', '/logs/debug.log.365.gz', true],
  ['gate.log', '/logs/gate.8443.log', false],
  ['logs', '/logs/a.log', false],
  ['/logs/old', '/logs/old/x/a.log', true],
  ['/logs/old', '/logs/older/a.log', false],
  ['/logs/*.log', '/logs/x/a.log', false],
  ['/logs/**/a.log', '/logs/a.log', true],
  ['**/kube-system_*/**', '/pods/kube-system_dns/c/0.log', true],
])('excludes with %s the path %s: %s', (glob, path, isExcluded) => {
  expect(compileExclusions([glob])(path)).toBe(isExcluded);
});

it('keeps the position of a file while it is excluded', async () => {
  const logs = new LogDirectory('*.log');
  const appendToAll = (text: string) => {
    for (const name of ['a.log', 'a.8443.log', 'b.log']) logs.append(name, `${name} ${text}\n`);
  };
  appendToAll('1');
  await logs.collect();
  appendToAll('2');
  expect(await logs.collect({ exclude: ['b.log', '*.8443.log'] })).toEqual(['a.log 2']);
  expect(await logs.collect({ exclude: ['a.log'] })).toEqual(['a.8443.log 2', 'b.log 2']);
  expect([await logs.collect(), logs.warnings]).toEqual([[], []]);
});

it('finishes a file that is rotated to an excluded name', async () => {
  const logs = new LogDirectory('*');
  logs.append('a.log', '1\n');
  logs.append('other.gz', 'excluded\n');
  await logs.collect({ exclude: ['*.gz'] });
  logs.append('a.log', '2\n');
  logs.rename('a.log', 'a.log.1');
  logs.compress('a.log.1');
  await logs.collect({ exclude: ['*.gz'] });
  expect(logs.lines).toEqual(['1', '2']);
});
