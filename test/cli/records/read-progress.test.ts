import { expect, it } from 'vitest';
import type { CommandContext } from '../../../src/cli/command.ts';
import { ReadProgress } from '../../../src/cli/records/read-progress.ts';
import { partitionKey } from '../../../src/client/offsets.ts';

const START = { topic: 't', partition: 0, offset: 100 };
const RANGE = { starts: [START], ends: new Map([[partitionKey('t', 0), 300]]) };

function onTerminal() {
  const events: string[] = [];
  const after = () => {
    events.push('show');
    return { cancel: () => events.push('hide') };
  };
  const output = { outIsTerminal: true, errIsTerminal: true, bytes: () => events.push('print') };
  const context = { mode: 'default', env: {}, output, runtime: { timers: { after } } };
  return { events, progress: new ReadProgress(context as unknown as CommandContext) };
}

it('shows the share that has been read, even if nothing matches', async () => {
  const { progress } = onTerminal();
  await progress.during(RANGE, async () => {
    progress.onConsumed(START, 150);
    expect(progress.text).toBe('0 records so far, 25% read');
    progress.onConsumed({ ...START, offset: 150 }, 999);
  });
  expect(progress.text).toBe('0 records so far, 100% read');
});

it('keeps the spinner off the line of a record', async () => {
  const { events, progress } = onTerminal();
  await progress.during(RANGE, async () => {
    for (const text of ['half', ' a line\n']) progress.output.bytes(Buffer.from(text), 0, text.length);
  });
  expect(events).toEqual(['show', 'hide', 'print', 'print', 'show', 'hide']);
});

it('shows no spinner on a terminal while following', async () => {
  const { events, progress } = onTerminal();
  await progress.during({ ...RANGE, ends: undefined }, async () => progress.output.bytes(Buffer.from('\n'), 0, 1));
  expect(events).toEqual(['print']);
});
