import { expect, it, onTestFinished, vi } from 'vitest';
import type { Finding } from '../../../src/addons/diagnosis/finding.ts';
import {
  applySilences,
  excusedBrokers,
  isSilencedGap,
  type Silence,
} from '../../../src/addons/diagnosis/silences/silence.ts';
import { readSilences } from '../../../src/addons/diagnosis/silences/store.ts';
import { SilenceWatch } from '../../../src/addons/diagnosis/silences/watch.ts';
import { SILENCES_TOPIC } from '../../../src/admin/topics/internal-topic.ts';
import { toKafkaError } from '../../../src/client/error-text.ts';
import { ErrorCode } from '../../../src/protocol/error-codes.ts';
import { always, HOUR_MS, setUp, topicOf, up } from './support.ts';

vi.mock(import('../../../src/addons/diagnosis/silences/store.ts'), () => ({ readSilences: vi.fn() }));

const BASE = {
  id: 's',
  finding: null,
  broker: null,
  includesCritical: false,
  reason: 'r',
  author: 'a',
  startMs: 0,
  untilMs: 20,
};

it.each<[Partial<Silence>, string, string, boolean]>([
  [{ broker: 2 }, 'broker-down:2', 'warning', true],
  [{ broker: 2 }, 'group-rebalancing:g', 'warning', true],
  [{ broker: 2 }, 'follower-behind:2', 'warning', true],
  [{ broker: 2 }, 'broker-down:2', 'critical', false],
  [{ broker: 2 }, 'broker-down:22', 'warning', false],
  [{ broker: 2 }, 'certificate-expiring:2', 'warning', false],
  [{ broker: 2, startMs: 11 }, 'broker-down:2', 'warning', false],
  [{ broker: 2, untilMs: 10 }, 'broker-down:2', 'warning', false],
  [{ finding: 'consumer-stuck' }, 'consumer-stuck:t:g', 'warning', true],
  [{ finding: '*', noticesOnly: true }, 'records-repeated:t', 'notice', true],
  [{ finding: '*', noticesOnly: true }, 'records-repeated:t', 'warning', false],
  [{ finding: '*:g' }, 'consumer-stuck:t:g2', 'warning', false],
  [{ finding: '*' }, 'disk-full:1:/d', 'critical', false],
  [{ finding: 'disk-*', includesCritical: true }, 'disk-full:1:/d', 'critical', true],
])('decides whether %j covers %s (%s): %s', (silence, id, severity, isCovered) => {
  const finding = { id, cause: id.split(':')[0], severity } as Finding;
  const { open, silenced } = applySilences([finding], [{ ...BASE, ...silence }], 10);
  expect([open.length, silenced.length]).toEqual(isCovered ? [0, 1] : [1, 0]);
});

it('excuses only the log sizes of the broker that is silenced', () => {
  const silenced = [{ id: 'broker-down:2' } as Finding];
  expect(isSilencedGap({ what: 'size', reason: 'offline', broker: 2 }, silenced)).toBe(true);
  expect(isSilencedGap({ what: 'size', reason: 'offline', broker: 3 }, silenced)).toBe(false);
  expect(isSilencedGap({ what: 'offsets', reason: 'offline', broker: 2 }, silenced)).toBe(false);
});

const DENIED = { topicLimits: always(toKafkaError(ErrorCode.TOPIC_AUTHORIZATION_FAILED, 'denied')) };

it.each([
  ['is offline', [2], { isr: [1, 3] }, {}, [2]],
  ['has just restarted', [], { isr: [1, 3] }, {}, [2]],
  ['has the only replica', [2], { leader: -1, replicas: [2], isr: [] }, {}, []],
  ['may be needed for writes', [2], { isr: [1, 3] }, DENIED, []],
])('decides whether maintenance excuses a broker that %s', async (_, down, partition, lookups, excused) => {
  const read = vi.spyOn(SilenceWatch.prototype, 'read').mockResolvedValue([{ ...BASE, broker: 2, untilMs: HOUR_MS }]);
  onTestFinished(() => read.mockRestore());
  const diagnosis = await setUp(lookups).diagnoseAfter(1, { brokers: up(...down), topics: [topicOf('t', partition)] });
  expect([...excusedBrokers(diagnosis)]).toEqual(excused);
});

it('does not restore an ended silence when an earlier read finishes last', async () => {
  const slow = Promise.withResolvers<Silence[]>();
  const read = vi.mocked(readSilences).mockReturnValueOnce(slow.promise).mockResolvedValue([]);
  const { diagnoseAfter, diagnose } = setUp();
  for (const highWatermark of [1, 2]) await diagnoseAfter(1, { topics: [topicOf(SILENCES_TOPIC, { highWatermark })] });
  slow.resolve([{ ...BASE, finding: '*', untilMs: HOUR_MS }]);
  await slow.promise;
  expect((await diagnose()).silences).toEqual([]);
  expect(read).toHaveBeenCalledTimes(2);
});
