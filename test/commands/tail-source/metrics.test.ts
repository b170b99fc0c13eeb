import { expect, it } from 'vitest';
import { serveMetrics } from '../../../src/commands/shared/serve-metrics.ts';
import { metricsText } from '../../../src/commands/tail-source/metrics.ts';

it('serves counters, and the lag of each file', async () => {
  const counts = { lines: 3, records: 3, bytes: 9, longLines: 0, rotations: 1, retries: 0, lostBytes: 0 };
  const files = [{ path: '/a"\n.log', position: 9, size: 14 }];
  const status = { ...counts, delivery: 'exactly-once', isConnected: true, files, unreadable: [] } as const;
  const listener = await serveMetrics('127.0.0.1:0', () => metricsText(status));
  const text = await (await fetch(`http://127.0.0.1:${listener.port}/metrics`)).text();
  await listener.close();
  expect(text).toContain('# TYPE kts_tail_lines_total counter\nkts_tail_lines_total 3\n');
  expect(text).toContain('kts_tail_file_lag_bytes{path="/a\\"\\n.log"} 5\n');
});
