/** The warnings on stderr when an address becomes unreachable and when it recovers. */
import { beforeEach, expect, it } from 'vitest';
import { ConnectionWarnings } from '../../../src/cli/connection/connection-warnings.ts';
import { ManualTime } from '../../support/manual-time.ts';
import { commandContext, MemoryOutput } from '../../support/run-tool.ts';

const address = { host: 'queue', port: 9092 };
const refused = Object.assign(new Error('connect ECONNREFUSED'), { code: 'ECONNREFUSED' });
let time: ManualTime;
let output: MemoryOutput;
let isClosed: boolean;

beforeEach(() => {
  time = new ManualTime();
  output = new MemoryOutput({});
  isClosed = false;
});

function warningsIn(mode: 'default' | 'strict'): ConnectionWarnings {
  const context = commandContext({ mode, output, runtime: { timers: time } });
  return new ConnectionWarnings(context, () => isClosed);
}

it('reports the address and the reason within a second, and reports the recovery', () => {
  const warnings = warningsIn('default');
  warnings.onAttempt({ address, error: refused });
  time.advance(800);
  expect(output.errors).toBe('kts: queue:9092 cannot be reached: connection refused; retrying\n');
  warnings.onAttempt({ address, error: refused });
  warnings.onAttempt({ address, error: null });
  time.advance(5_000);
  expect(output.errors.split('\n').slice(1)).toEqual(['kts: queue:9092 is reachable again', '']);
});

it("uses the format of Kafka's log in strict mode", () => {
  warningsIn('strict').onAttempt({ address, error: refused });
  time.advance(800);
  expect(output.errors).toBe(
    'WARN Connection to node queue:9092 could not be established. Node may not be available. (connection refused)\n',
  );
});

it.each([
  ['it was over within a moment', (warnings: ConnectionWarnings) => warnings.onAttempt({ address, error: null })],
  [
    'the client was closed',
    () => {
      isClosed = true;
    },
  ],
])('prints nothing when %s', (_, then) => {
  const warnings = warningsIn('default');
  warnings.onAttempt({ address, error: refused });
  then(warnings);
  time.advance(5_000);
  expect(output.errors).toBe('');
});

it('reports writes that wait for replicas, once per topic and half minute', () => {
  const warnings = warningsIn('default');
  const line = 't-0 has fewer in-sync replicas than min.insync.replicas requires; retrying';
  for (const partition of [0, 1, 0]) warnings.onTooFewReplicas({ topic: 't', partition });
  time.advance(30_000);
  warnings.onTooFewReplicas({ topic: 't', partition: 0 });
  expect(output.errors).toBe(`kts: ${line}\nkts: ${line}\n`);
});
