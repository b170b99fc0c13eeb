/** Without the line editor, the terminal assembles each line, and Linux cuts it at 4,095 bytes. */
import { Readable } from 'node:stream';
import type { ReadStream } from 'node:tty';
import { afterAll, expect, it } from 'vitest';
import { streamInput } from '../../../src/cli/input.ts';
import ConsoleProducer from '../../../src/commands/console-producer/command.ts';
import { runCommand } from '../../../src/commands/run-command.ts';
import { startBroker } from '../../../src/entry/broker.ts';
import { commandContext, runTool, withoutDelays } from '../../support/run-tool.ts';

const broker = await startBroker();
afterAll(() => broker.stop());

it.each([
  ['stops at a cut line, and sends the earlier lines', 'default', true, '4094 ', /probably cut/, /^$/],
  ['sends a cut line with a warning in strict mode', 'strict', true, '4094 4095 1 ', /^0$/, /^WARN .*probably cut/],
  ['sends a line of that length from a pipe', 'default', false, '4094 4095 1 ', /^0$/, /^$/],
] as const)('%s', async (_, mode, isTTY, sizes, outcome, warning) => {
  const target = ['--bootstrap-server', broker.bootstrapServers, '--topic', `${mode}-${isTTY}`];
  await runTool(['topics', '--create', ...target]);
  const lines = Readable.from([4094, 4095, 1].map((size) => Buffer.from(`${'x'.repeat(size)}\n`)));
  const context = commandContext({ mode });
  const input = streamInput(context, Object.assign(lines, { isTTY }) as ReadStream);
  const running = runCommand(ConsoleProducer, target, { ...context, input: () => input });
  expect(await running.then(String, String)).toMatch(outcome);
  expect(withoutDelays(context.output.errors)).toMatch(warning);
  expect((await runTool(['tail', ...target, '--format', '%S '])).stdout).toBe(sizes);
});
