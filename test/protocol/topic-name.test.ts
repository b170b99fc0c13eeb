/** Edge cases of Kafka's topic name rules. */
import { expect, it } from 'vitest';
import { topicNameProblem } from '../../src/protocol/topic-name.ts';

it.each(['a', '...', '._-', 'x'.repeat(249), '-a', '0'])("'%s' is a valid topic name", (name) => {
  expect(topicNameProblem(name)).toBeNull();
});

it.each([
  ['', 'the empty string is not allowed'],
  ['.', "'.' is not allowed"],
  ['..', "'..' is not allowed"],
  ['x'.repeat(250), 'longer than the max allowed length 249'],
  ['a b', 'contains one or more characters other than'],
  ['é', 'contains one or more characters other than'],
  ['a\n', 'contains one or more characters other than'],
])("'%s' is not a valid topic name", (name, problem) => {
  expect(topicNameProblem(name)).toContain(problem);
});
