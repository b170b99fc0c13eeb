import { expect, it } from 'vitest';
import { securityOf } from '../../../src/client/options/security-options.ts';
import type { Link } from '../../../src/network/client/link.ts';
import { nodeRuntime } from '../../../src/runtime/node/node-runtime.ts';
import { ManualTime } from '../../support/manual-time.ts';

it('waits a limited time for a token', async () => {
  const time = new ManualTime();
  const asked = Promise.withResolvers<void>();
  const token = (): Promise<string> => {
    asked.resolve();
    return new Promise(() => undefined);
  };
  const security = await securityOf({ sasl: { mechanism: 'oauthbearer', token } })?.({ ...nodeRuntime, timers: time });
  const link = { version: () => 1, send: async () => ({ errorCode: 0, mechanisms: ['OAUTHBEARER'] }) };
  const loggedIn = security?.authenticate(link as unknown as Link, { timeoutMs: 1_000, hungUp: false });
  await asked.promise;
  time.advance(30_000);
  await expect(loggedIn).rejects.toThrow('sasl.token did not return a token within 30 s');
});
