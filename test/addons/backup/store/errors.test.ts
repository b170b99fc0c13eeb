import { expect, it } from 'vitest';
import { explained } from '../../../../src/addons/backup/store/errors.ts';
import { EXIT } from '../../../../src/base/kts-error.ts';
import { ObjectStoreError } from '../../../../src/object-store/object-store.ts';

it('does not take an outage of the store for a corrupt backup', async () => {
  const outage = Promise.reject(new ObjectStoreError('unavailable', 'the store is down'));
  await expect(explained(outage)).rejects.toMatchObject({ exitCode: EXIT.unreachable });
});
