/** AlterClientQuotas. Errors, messages and record order match Apache Kafka 4.4.0. */

import { beforeEach, describe, expect, it } from 'vitest';
import { finishSteps } from '../../../src/base/steps.ts';
import { alterClientQuotas } from '../../../src/controller/quotas/alter-client-quotas.ts';
import { clientQuotaChanges, clientQuotasByEntity } from '../../../src/metadata/client-quotas.ts';
import { MetadataDelta } from '../../../src/metadata/delta.ts';
import { Harness } from '../harness.ts';

type Entity = Readonly<Record<string, string | null>>;
/** A null value removes the quota. */
type Quotas = readonly (readonly [key: string, value: number | null])[];

const PRODUCER = 'producer_byte_rate';
const CONNECTIONS = 'connection_creation_rate';

let harness: Harness;

beforeEach(async () => {
  harness = await Harness.started();
});

const partsOf = (entity: Entity) =>
  Object.entries(entity).map(([entityType, entityName]) => ({ entityType, entityName }));

function alter(entries: readonly (readonly [Entity, Quotas])[], validateOnly = false) {
  const request = {
    entries: entries.map(([entity, quotas]) => ({
      entity: partsOf(entity),
      ops: quotas.map(([key, value]) => ({ key, value: value ?? 0, remove: value === null })),
    })),
    validateOnly,
  };
  return harness.controller.submit('alter', (context) => alterClientQuotas(context, request, new Set(['no.host'])));
}

const errorOf = async (entity: Entity, quotas: Quotas) => (await alter([[entity, quotas]]))[0]?.errorMessage;

describe('a quota', () => {
  it("is written only when changed, and removed regardless of the order of its entity's parts", async () => {
    const both = { user: 'alice', 'client-id': 'c' };
    await alter([[both, [[PRODUCER, 7]]]]);
    expect(harness.take()).toEqual([
      'ClientQuota{entity:[{"entityType":"client-id","entityName":"c"},{"entityType":"user","entityName":"alice"}], ' +
        'key:"producer_byte_rate", value:7, remove:false}',
    ]);
    await alter([[{ 'client-id': 'c', user: 'alice' }, [[PRODUCER, 7]]]]);
    await alter([[both, [['request_percentage', null]]]]);
    await alter([[{ user: 'alice' }, [[PRODUCER, null]]]]);
    expect(harness.take()).toEqual([]);
    await alter([[both, [[PRODUCER, null]]]]);
    expect(harness.take()).toHaveLength(1);
    expect(harness.controller.image.clientQuotas.size).toBe(0);
  });

  it('is only validated with validateOnly', async () => {
    expect(await alter([[{ user: 'a' }, [[PRODUCER, 7]]]], true)).toMatchObject([{ errorCode: 0 }]);
    expect(await alter([[{ user: 'a' }, [[PRODUCER, 0]]]], true)).toMatchObject([{ errorCode: 42 }]);
    expect(harness.take()).toEqual([]);
  });

  it('fails independently per entity, and a duplicate entity fails', async () => {
    const twice = { 'client-id': 'twice' };
    const responses = await alter([
      [twice, [[PRODUCER, 7]]],
      [{ user: 'other' }, [[PRODUCER, 8]]],
      [twice, [[PRODUCER, 9]]],
    ]);
    expect(responses.map(({ errorMessage }) => errorMessage)).toEqual([
      'Ignoring duplicate entity ClientQuotaEntity(entries={client-id=twice})',
      null,
    ]);
    expect(harness.take()).toHaveLength(2);
  });

  it.each<[string | null, Entity, Quotas]>([
    ['Quota producer_byte_rate must be greater than 0', { user: 'a' }, [[PRODUCER, 0]]],
    ['Quota producer_byte_rate must be greater than 0', { user: 'a' }, [[PRODUCER, Number.NaN]]],
    ['producer_byte_rate cannot be a fractional value.', { user: 'a' }, [[PRODUCER, 1.5]]],
    ['Proposed value for producer_byte_rate is too large for a LONG.', { user: 'a' }, [[PRODUCER, 1e19]]],
    [null, { user: 'a' }, [[PRODUCER, 2 ** 63]]],
    [null, { user: 'a' }, [['request_percentage', 12.5]]],
    [null, { user: null, 'client-id': null }, [['controller_mutation_rate', 0.5]]],
    ['Invalid configuration key nonsense', { user: 'a' }, [['nonsense', 1]]],
    ['Invalid configuration key toString', { user: 'a' }, [['toString', 1]]],
    [null, { user: 'a' }, [['nonsense', null]]],
    ['Invalid configuration key connection_creation_rate', { user: 'a' }, [[CONNECTIONS, 1]]],
    ['Invalid configuration key producer_byte_rate', { ip: null }, [[PRODUCER, 1]]],
    ['Proposed value for connection_creation_rate is too large for an INT.', { ip: null }, [[CONNECTIONS, 1e10]]],
    [null, { ip: '127.0.0.9' }, [[CONNECTIONS, 7]]],
    ['no.host is not a valid IP or resolvable host.', { ip: 'no.host' }, [[CONNECTIONS, 7]]],
    [
      'Invalid quota entity combination, IP entity shouldnot be combined with User or ClientId',
      { ip: '127.0.0.9', user: 'a' },
      [[CONNECTIONS, 7]],
    ],
    ['Invalid empty client quota entity', {}, [[PRODUCER, 7]]],
    ['Unhandled client quota entity type: group', { group: 'x' }, [[PRODUCER, 7]]],
    ['Empty user not supported', { user: '' }, [[PRODUCER, 7]]],
    [
      'Ignoring duplicate entity ClientQuotaEntity(entries={user=a})',
      { user: 'a' },
      [
        [PRODUCER, 7],
        [PRODUCER, 8],
      ],
    ],
  ])('returns %j for %j: %j', async (message, entity, quotas) => {
    expect(await errorOf(entity, quotas)).toBe(message);
  });
});

describe('quotas in an image and a delta', () => {
  it('list each entity with its values and each change with its entity', async () => {
    await alter([
      [
        { user: 'a' },
        [
          [PRODUCER, 7],
          ['request_percentage', 5],
        ],
      ],
    ]);
    await alter([[{ user: null }, [[PRODUCER, 9]]]]);
    const { image } = harness.controller;
    const entities = finishSteps(clientQuotasByEntity(image.clientQuotas, () => true));
    expect(entities.find(({ entity }) => entity[0]?.entityName === 'a')?.values).toEqual(
      new Map([
        [PRODUCER, 7],
        ['request_percentage', 5],
      ]),
    );
    expect(entities).toHaveLength(2);
    const delta = new MetadataDelta(image);
    for (const batch of harness.raft.log.slice(-1)) {
      for (const record of batch) {
        if (record.type !== 'clientQuota') continue;
        delta.replay({ ...record, value: { ...record.value, remove: true } });
      }
    }
    expect(clientQuotaChanges(delta)).toEqual([{ entity: partsOf({ user: null }), key: PRODUCER, value: null }]);
  });
});
