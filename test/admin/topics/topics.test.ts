/** Topic patterns, and the detection of unhealthy partitions. */
import { expect, it } from 'vitest';
import { escapeExistingNames, matchingTopics, topicPattern } from '../../../src/admin/topics/topic-pattern.ts';
import { findUnhealthyTopics, type PartitionProblem } from '../../../src/admin/topics/topics.ts';
import { AdminCluster } from '../support/admin-cluster.ts';

it.each([
  ['a', ['a']],
  ['a,b', ['a', 'b']],
  ["'a , ab'", ['a', 'ab']],
  ['a.*', ['a', 'ab']],
  ['.', ['a', 'b']],
  ['', []],
  ['\\_\\_b|a\\b', ['__b', 'a']],
  ['[\\-a]+', ['a']],
  ['(?i)A.*', ['a', 'ab']],
  ['\\Q__\\E.|\\Qa.', ['__b']],
])("the pattern '%s' selects %o", (pattern, names) => {
  const topics = ['b', 'ab', 'a', '__b'].map((name) => ({ name, id: '', isInternal: name.startsWith('__') }));
  const found = matchingTopics(topics, topicPattern(pattern), { excludeInternal: false });
  expect(found.map(({ name }) => name)).toEqual(names);
});

it('selects all topics in order without a pattern, and internal ones unless they are excluded', () => {
  const topics = ['b', '__b', 'a'].map((name) => ({ name, id: '', isInternal: name.startsWith('__') }));
  const names = (excludeInternal: boolean) =>
    matchingTopics(topics, undefined, { excludeInternal }).map(({ name }) => name);
  expect(names(false)).toEqual(['__b', 'a', 'b']);
  expect(names(true)).toEqual(['a', 'b']);
});

it.each([
  ['a.b', 'a\\.b'],
  ['a.b,c.*', 'a\\.b,c.*'],
  ['a.c', 'a.c'],
])('%s selects only the topic of that name if it exists', (pattern, expected) => {
  expect(escapeExistingNames(pattern, [{ name: 'a.b', id: '', isInternal: false }])).toBe(expected);
});

it('throws a SyntaxError for an invalid regex', () => {
  expect(() => topicPattern('a(')).toThrow(SyntaxError);
});

it.each<[PartitionProblem, partitions: readonly number[]]>([
  ['under-replicated', [1, 2, 3]],
  ['at-min-isr', [1]],
  ['under-min-isr', [2, 3]],
  ['unavailable', [3]],
])('finds the %s partitions %o', async (trouble, partitions) => {
  const cluster = new AdminCluster();
  cluster.place('a', [
    { replicas: [1, 2, 3] },
    { replicas: [1, 2, 3], isr: [1, 2] },
    { replicas: [1, 2, 3], isr: [1] },
    { replicas: [3, 1, 2], isr: [3], leader: 3 },
  ]);
  cluster.place('b', [{ replicas: [1, 2, 1, 2] }]);
  cluster.kill(3);
  cluster.answers.set('DescribeConfigs', ({ body }) => ({
    results: body.resources.map(({ resourceName }: { resourceName: string }) => ({
      errorCode: 0,
      errorMessage: null,
      resourceType: 2,
      resourceName,
      configs: [{ name: 'min.insync.replicas', value: '2', readOnly: false, isSensitive: false, synonyms: [] }],
    })),
  }));
  const found = await cluster.until(findUnhealthyTopics(cluster.admin, [trouble]));
  expect(found.map(({ name }) => name)).toEqual(['a']);
  expect(found[0]?.partitions.map(({ partition }) => partition)).toEqual(partitions);
});
