/**
 * Changes of configs, quotas and credentials. Changes that brokers would ignore or misinterpret are rejected before any
 * request.
 */
import { beforeEach, describe, expect, it } from 'vitest';
import { alterEntityConfigs, type ConfigChanges, type ConfigFault } from '../../../src/admin/configs/config-changes.ts';
import type { Entities, EntityType } from '../../../src/admin/configs/config-entities.ts';
import { AdminCluster } from '../support/admin-cluster.ts';

let cluster: AdminCluster;

beforeEach(() => {
  cluster = new AdminCluster();
});

const of = (types: EntityType | readonly EntityType[], ...names: string[]): Entities => ({
  types: [types].flat(),
  names,
});
const changes = (set: Readonly<Record<string, string>>, ...removed: string[]): ConfigChanges => ({
  set: new Map(Object.entries(set)),
  removed,
});
const alter = (entities: Entities, wanted: ConfigChanges, options = {}) =>
  cluster.until(alterEntityConfigs(cluster.admin, entities, wanted, options));

const SCRAM = 'SCRAM-SHA-256';
const USER = of('users', 'alice');

describe('a change of quotas or credentials', () => {
  it.each<[string, Entities, ConfigChanges, ConfigFault]>([
    [
      'that clients do not have',
      of('clients', 'c'),
      changes({ [SCRAM]: '', producer_byte_rate: '1', x: '1' }),
      { fault: 'unexpected keys', type: 'clients', operation: 'set', keys: ['x', SCRAM] },
    ],
    [
      'that users do not have',
      USER,
      changes({}, 'x', SCRAM),
      { fault: 'unexpected keys', type: 'users', operation: 'remove', keys: ['x'] },
    ],
    [
      'that addresses do not have',
      of('ips', '::1'),
      changes({}, 'producer_byte_rate'),
      { fault: 'unexpected keys', type: 'ips', operation: 'set', keys: ['producer_byte_rate'] },
    ],
    ['of all users', of('users', ''), changes({ [SCRAM]: 'password=x' }), { fault: 'credential of all users' }],
    [
      'of both kinds at once',
      USER,
      changes({ [SCRAM]: 'password=x' }, 'producer_byte_rate'),
      { fault: 'quotas beside credentials' },
    ],
  ])('rejects %s', async (_, entities, wanted, fault) => {
    expect(await alter(entities, wanted)).toEqual(fault);
    expect(cluster.requests).toEqual([]);
  });
});

describe('a credential', () => {
  const fault = (problem: string, iterations: string) => ({
    fault: 'credential',
    mechanism: SCRAM,
    problem,
    iterations,
  });

  it.each([
    ['iterations=4096', fault('no password', '')],
    ['password', fault('no password', '')],
    ['iterations=,password=x', fault('iterations are no number', '')],
    ['iterations=-,password=x', fault('iterations are no number', '-')],
    ['iterations=4095,password=x', fault('too few iterations', '4095')],
    ['iterations=0,password=x', fault('too few iterations', '0')],
    ['iterations=2147483648,password=x', fault('too many iterations', '2147483648')],
    ['iterations=4096,password=', null],
    ['iterations=-1,password=x', null],
    ['password=a,b=c', null],
  ])('%s: %o', async (text, expected) => {
    expect(await alter(USER, changes({ [SCRAM]: text }), { validateOnly: true })).toEqual(expected);
  });
});

describe('a quota', () => {
  let altered: unknown[];

  beforeEach(() => {
    altered = [];
    const entity = [{ entityType: 'user', entityName: 'alice' }];
    const values = [{ key: 'request_percentage', value: 50 }];
    cluster.answers.set('DescribeClientQuotas', () => ({
      errorCode: 0,
      errorMessage: null,
      entries: [{ entity, values }],
    }));
    cluster.answers.set('AlterClientQuotas', ({ body }) => {
      altered.push(...body.entries[0].ops);
      return { entries: [{ errorCode: 0, errorMessage: null, entity }] };
    });
  });

  it.each([
    ['1024', 1024],
    [' 1.5e3 ', 1500],
    ['.5', 0.5],
    ['10d', 10],
    ['-1', -1],
  ])("is parsed as a Java double: '%s'", async (value, number) => {
    expect(await alter(USER, changes({ producer_byte_rate: value }))).toBeNull();
    expect(altered).toMatchObject([{ key: 'producer_byte_rate', value: number, remove: false }]);
  });

  it.each(['', 'fast', '1,5', '0x10', '1 0'])("rejects '%s'", async (value) => {
    const fault = { fault: 'quota is no number', key: 'producer_byte_rate', value };
    expect(await alter(USER, changes({ producer_byte_rate: value }))).toEqual(fault);
    expect(altered).toEqual([]);
  });

  it('can be removed only if it is set', async () => {
    const wanted = changes({}, 'request_percentage', 'consumer_byte_rate');
    expect(await alter(USER, wanted)).toEqual({ fault: 'quotas are not set', keys: ['consumer_byte_rate'] });
    expect(await alter(USER, changes({}, 'request_percentage'))).toBeNull();
    expect(altered).toMatchObject([{ key: 'request_percentage', remove: true }]);
  });
});

describe('a change of configs', () => {
  it('sends the keys to set and to remove', async () => {
    cluster.configs.set('2 a', new Map([['retention.ms', '1']]));
    expect(await alter(of('topics', 'a'), changes({ 'segment.ms': '5' }, 'retention.ms'))).toBeNull();
    expect([...(cluster.configs.get('2 a') ?? [])]).toEqual([['segment.ms', '5']]);
  });

  it('requires the named broker to exist, unless it changes the default', async () => {
    const wanted = changes({ 'log.cleaner.threads': '2' });
    const known = ['1', '2', '3'];
    expect(await alter(of('brokers', '4'), wanted)).toEqual({ fault: 'unknown broker', id: '4', known });
    expect(await alter(of('brokers', '3'), wanted)).toBeNull();
    expect(await alter(of('brokers', ''), wanted)).toBeNull();
    expect([...cluster.configs.keys()]).toEqual(['4 3', '4 ']);
  });

  it('reports unknown loggers', async () => {
    cluster.answers.set('DescribeConfigs', () => {
      const config = { name: 'kafka', value: 'INFO', readOnly: false, isSensitive: false, synonyms: [] };
      const result = { errorCode: 0, errorMessage: null, resourceType: 8, resourceName: '1', configs: [config] };
      return { results: [result] };
    });
    const wanted = changes({ kafka: 'DEBUG', kafk: 'DEBUG' }, 'none');
    expect(await alter(of('broker-loggers', '1'), wanted)).toEqual({
      fault: 'unknown loggers',
      broker: '1',
      keys: ['none', 'kafk'],
    });
  });
});
