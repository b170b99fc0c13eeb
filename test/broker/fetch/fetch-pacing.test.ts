import { expect, it } from 'vitest';
import { FetchPacing } from '../../../src/broker/fetch/fetch-pacing.ts';
import { ManualTime } from '../../support/manual-time.ts';

it('stops delaying a client that never pauses, and delays it for longer after a pause', () => {
  const time = new ManualTime();
  const pacing = new FetchPacing(time);
  let close = () => {};
  const onConnectionClosed = (run: () => void) => {
    close = run;
    return () => {};
  };
  const client = { connectionId: 'a', clientSoftwareName: 'librdkafka', onConnectionClosed };
  const countDelayed = (fetches: number, diskMs = 0) => {
    const delays = Array.from({ length: fetches }, () => {
      const arrivedMs = time.monotonicMs();
      time.advance(diskMs);
      return pacing.delayMs(client, 1 << 20, arrivedMs);
    });
    return delays.filter((delayMs) => delayMs > 0).length;
  };
  expect(countDelayed(200)).toBe(200);
  time.advance(1000);
  expect(countDelayed(3000)).toBe(256);
  // The time that the broker takes is not a pause of the client.
  expect(countDelayed(2, 1000)).toBe(0);
  time.advance(1000);
  expect(countDelayed(3000)).toBe(2048);
  close();
  expect(countDelayed(3000)).toBe(256);
});
