/** Parsing cluster files: the accepted forms, and errors with their lines. */
import { expect, it } from 'vitest';
import { parseClusterFile } from '../../../src/admin/apply/cluster-file.ts';
import { KtsError } from '../../../src/base/kts-error.ts';

const parse = (body: string) => parseClusterFile(`version: 1\n${body}`, 'c.yaml');
const SHARED = `x-base: &base
  partitions: 3
  configs: { retention.ms: 7d, flush.ms: 9223372036854775807, cleanup.policy: [compact, delete] }
topics:
  - { <<: *base, name: no }
  - { <<: *base, name: 007, partitions: 5 }
acls:
  - { principal: User:a, cluster: true, operations: [DescribeConfigs] }
`;

it('merges anchors, expands units, and keeps scalars as they were written', () => {
  const { topics = [], acls, quotas } = parse(SHARED.replaceAll('\n', ' \r\n'));
  expect(topics.map(({ name, partitions }) => [name, partitions])).toEqual([
    ['no', 3],
    ['007', 5],
  ]);
  expect([...(topics[0]?.configs.values() ?? [])]).toEqual(['604800000', '9223372036854775807', 'compact,delete']);
  expect(acls).toMatchObject([
    { resource: { name: 'kafka-cluster' }, entry: { operation: 'DESCRIBE_CONFIGS', host: '*' } },
  ]);
  expect(quotas).toBeUndefined();
});

it.each([
  ['topics:\n  - name: a\n    partitons: 3', "4: unknown field 'partitons' in a topic"],
  ['topics:\n  - name: a\n  - name: a', '4: topic a is already defined on line 3'],
  ['topics:\n  - name: a\n    name: b', "4: duplicate key 'name'"],
  ['topics:\n  - name: a b', '3: invalid topic name'],
  ['topics:\n  - name: a\n    partitions: 0', '4: partitions must be a whole number'],
  ['topics:\n  - name: a\n    configs:\n      retention.ms:', '5: retention.ms has no value'],
  ['topics:\n  - name: a\n    configs:\n      retention.bytes: 1G', "5: invalid value '1G'"],
  ['topics:\n  - name: a\n\n  -\n  - name: b', '5: a topic must be a map'],
  ['topics:', '2: topics must be a list'],
  ['topics:\n\t- name: a', '3: invalid YAML'],
  ['topics: !include other.yaml', '2: invalid YAML'],
  ['topics: &self [*self]', '2: the alias *self has no complete anchor'],
  ['---\nversion: 1', '2: the file has more than one YAML document'],
  ['acls:\n  - { principal: alice, topic: a, operations: read }', "3: invalid principal 'alice'"],
  ['acls:\n  - { principal: User:a, group: a, operations: write }', "3: invalid operation 'write'"],
  ['acls:\n  - { principal: User:a, cluster: false, operations: all }', "3: invalid cluster 'false'"],
  ['acls:\n  - { principal: User:a, topic: a, group: a, operations: read }', '3: an ACL needs exactly one'],
  ['quotas:\n  - { user: , limits: {} }', '3: user has no value'],
  ['quotas:\n  - { user: a, limits: { producer_byte_rate: fast } }', '3: producer_byte_rate must be a positive number'],
  ['brokerDefaults:\n  ssl.key.password: x', "3: the broker config 'ssl.key.password' is unknown or secret"],
  [`x-deep: ${'['.repeat(100)}`, '2: the nesting exceeds the limit'],
])('rejects %j', (body, message) => expect(() => parse(body)).toThrow(`c.yaml:${message}`));

it('checks the version before the fields', () => {
  expect(() => parseClusterFile('future: 1\nversion: 2', 'c.yaml')).toThrow("c.yaml:2: unsupported version '2'");
  expect(() => parseClusterFile('', 'c.yaml')).toThrow('c.yaml:1: the file has no version');
});

it('accepts or explains every truncation of a file', () => {
  for (let length = 0; length < SHARED.length; length += 3) {
    try {
      parse(SHARED.slice(0, length));
    } catch (error) {
      expect(error).toBeInstanceOf(KtsError);
    }
  }
});
