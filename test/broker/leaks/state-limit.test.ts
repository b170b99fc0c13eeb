import { beforeEach, expect, it, onTestFinished } from 'vitest';
import { succeeds } from '../../../src/base/try-or.ts';
import { ProducerLimit } from '../../../src/broker/leaks/producer-limit.ts';
import { StateLimit } from '../../../src/broker/leaks/state-limit.ts';
import { ANONYMOUS } from '../../../src/security/principal.ts';
import { batch, LineLogger, openLog, removeDirectory, temporaryDirectory, testContext } from '../../storage/support.ts';
import { ManualTime } from '../../support/manual-time.ts';

let time: ManualTime;
let logger: LineLogger;
let limit: StateLimit;
let usedBytes: number;

beforeEach(() => {
  time = new ManualTime();
  logger = new LineLogger();
  usedBytes = 0;
  limit = new StateLimit({
    name: 'groups',
    advice: 'Stop',
    limitBytes: 100_000,
    measure: () => usedBytes,
    clock: time,
    logger,
  });
});

function create(clientId: string, clientAddress = '10.0.0.1'): boolean {
  time.advance(10);
  const isAdmitted = succeeds(() => limit.admit({ principal: ANONYMOUS, clientAddress, clientId }, 10));
  if (isAdmitted) usedBytes += 10;
  return isAdmitted;
}

it('stops an application that leaks at half of the limit, names it, and admits the others', () => {
  for (let index = 0; index < 5100; index++) create(`job-${index}`);
  expect([usedBytes, create('job-1'), create('orders')]).toEqual([50_000, false, true]);
  expect(logger.matching(/Rejecting new groups of User:ANONYMOUS at 10.0.0.1 with client id "job-\*"/)).toHaveLength(1);
  usedBytes = 20_000;
  time.advance(1000);
  expect(create('job-1')).toBe(true);
});

it('leaves room for a new application if a hundred hosts leak', () => {
  for (let index = 0; index < 20_000; index++) create('job', `10.0.1.${index % 100}`);
  expect(usedBytes).toBeLessThan(100_000);
  expect([create('job', '10.0.1.7'), create('orders')]).toEqual([false, true]);
});

it.each([
  [
    'client id',
    (index: number) => create(`job-${String(index).replace(/\d/g, (digit) => 'abcdefghij'.charAt(Number(digit)))}`),
  ],
  ['address', (index: number) => create('job', `10.1.${index >> 8}.${index & 255}`)],
])('stops an application whose %s keeps changing at three quarters of the limit', (_name, leak) => {
  for (let index = 0; index < 10_000; index++) leak(index);
  expect([usedBytes, create('orders', '10.0.0.2')]).toEqual([75_000, true]);
});

it('admits new applications after a restart with more than half of the limit in use', () => {
  usedBytes = 60_000;
  expect(create('orders')).toBe(true);
});

it('forgets only producers that have been idle for 15 minutes, and not again after a crash', async () => {
  const directory = temporaryDirectory();
  onTestFinished(() => removeDirectory(directory));
  const context = testContext();
  const log = openLog(context, directory);
  const write = (producerId: number, baseSequence = 0): void => {
    log.appendAsLeader(batch({ producerId, producerEpoch: 0, baseSequence, timestamp: context.clock.nowMs() }), 0);
    log.updateHighWatermark(log.logEndOffset);
  };
  for (let producerId = 0; producerId < 1000; producerId++) write(producerId);
  const producers = new ProducerLimit({
    limitBytes: 50_000,
    logs: () => [log].values(),
    runtime: { clock: time, timers: time },
    logger,
  });
  producers.start();
  time.advance(14 * 60_000);
  write(7, 1);
  write(5000);
  expect(log.producers.size).toBe(1001);
  time.advance(2 * 60_000);
  const idsOf = ({ producers }: typeof log) => Array.from(producers.entries(), ({ producerId }) => producerId).sort();
  expect(idsOf(log)).toEqual([5000, 7]);
  log.deleteOldSegments();
  await log.flush();
  const recovered = openLog(context, directory, { recoveryPoint: log.recoveryPoint });
  expect(idsOf(recovered)).toEqual([5000, 7]);
  await Promise.all([log.close(), recovered.close()]);
});
