import { expect, it, vi } from 'vitest';
import type { Files } from '../../../src/runtime/runtime.ts';
import { CheckpointWriter } from '../../../src/storage/directories/checkpoint-writer.ts';

it('encodes many logs in slices, and writes only after a change', async () => {
  const logs = Array.from({ length: 1000 }, (_, partition) => ({ topic: 't', partition, offset: 7 }));
  const written: string[] = [];
  const files = { replaceFile: async (_: string, content: Uint8Array) => void written.push(String(content)) } as Files;
  let nowMs = 0;
  const soon = vi.fn(queueMicrotask);
  const writer = new CheckpointWriter({
    path: '/nowhere',
    replaceFile: files.replaceFile,
    runtime: { clock: { nowMs: () => 0, monotonicMs: () => nowMs++ }, timers: { soon, after: vi.fn() } },
    logs: () => [...logs],
    offsetOf: ({ offset }) => offset,
    mayWrite: () => true,
  });
  const expected = () => `0\n${logs.length}\n${logs.map((log) => `t ${log.partition} ${log.offset}\n`).join('')}`;
  const changes = [() => {}, () => Object.assign(logs[600] ?? {}, { offset: 8 }), () => logs.shift(), () => logs.pop()];
  for (const change of changes) {
    change();
    await writer.write();
    await writer.write();
    expect(written.splice(0)).toEqual([expected()]);
  }
  expect(soon).toHaveBeenCalled();
});
