/** The highest resident memory of a new broker under loads that invite it to buffer a lot. */
import type { Broker } from '../harness/broker.ts';
import { catchUp, compact, fillBacklog, fillKeys, produceLargeRecords } from '../harness/heavy-clients.ts';
import { peakMegabytes, within } from '../harness/programs.ts';
import type { Row } from '../harness/rows.ts';
import type { Session } from '../harness/session.ts';
import { WireConnection } from '../harness/wire.ts';

const READ_MEGABYTES = 3_900;
const KEYS = 6_000_000;
const KEYS_TOPIC = 'keys';

interface PeakLoad {
  readonly row: Row;
  readonly run: (broker: Broker, session: Session) => Promise<unknown>;
}

function peakRow(key: string, what: string): Row {
  return { key, title: `peak memory, ${what}, MB`, better: 'less', ratio: 'times', must: { value: 512 } };
}

function catchUpOverTls(broker: Broker, session: Session, consumers: number): Promise<void> {
  const megabytes = session.count(READ_MEGABYTES / consumers);
  return catchUp(() => WireConnection.connectTls(broker.portOf('SSL')), { consumers, megabytes });
}

const TLS_LOADS: readonly PeakLoad[] = [30, 300].map((consumers) => ({
  row: peakRow(`memory-peak-tls-${consumers}`, `${consumers} consumers catch up over TLS`),
  run: (broker, session) => catchUpOverTls(broker, session, consumers),
}));

const MIXED_LOAD: PeakLoad = {
  row: peakRow('memory-peak', 'TLS, large records and compaction'),
  run: async (broker, session) => {
    await fillKeys(broker, KEYS_TOPIC, Math.max(KEYS / 3, session.count(KEYS)));
    return Promise.all([
      catchUpOverTls(broker, session, 30),
      produceLargeRecords(broker, 'large', { producers: 30, records: session.count(40) }),
      compact(broker, KEYS_TOPIC),
    ]);
  },
};

async function measurePeaks(session: Session, loads: readonly PeakLoad[]): Promise<void> {
  const { runs, timeoutMs } = session.settings;
  for (const { row, run } of loads) {
    const measure = async (broker: Broker): Promise<void> => {
      await broker.start({}, timeoutMs);
      await fillBacklog(broker);
      await within(timeoutMs, 'the run', run(broker, session));
      session.record(broker.name, { [row.key]: peakMegabytes(broker.pid) });
    };
    for (let round = 0; round < runs; round++) {
      await session.eachEngine(row.title, (engine) => session.withBroker(engine, measure, { listeners: ['SSL'] }));
    }
    session.report([row]);
  }
}

export const peakMemory = (session: Session): Promise<void> => measurePeaks(session, [MIXED_LOAD]);
export const peakMemoryOverTls = (session: Session): Promise<void> => measurePeaks(session, TLS_LOADS);
