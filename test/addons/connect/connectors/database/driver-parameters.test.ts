import { expect, it } from 'vitest';
import {
  driverKeyOptions,
  driverKeyProblems,
} from '../../../../../src/addons/connect/connectors/database/driver-parameters.ts';

it("applies a source's driver keys, and skips the keys that are not for the driver", () => {
  const config = {
    'database.sslmode': 'prefer',
    'database.ssl': 'true',
    'database.history': 'a.B',
    'driver.channelBinding': 'require',
  };
  expect(driverKeyOptions(config)).toMatchObject({ sslMode: 'verify-full', channelBinding: 'require' });
});

it.each(['database.gssEncMode', 'database.sslMode', 'database.socketFactory', 'driver.requireAuth'])(
  'rejects %s=require',
  (key) => {
    expect(driverKeyProblems({ [key]: 'require' })).toMatchObject([{ key }]);
  },
);
