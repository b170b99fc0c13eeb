import { expect, it, vi } from 'vitest';
import { Operations } from '../../../../src/addons/connect/worker/operations.ts';

it.each([
  ['a task could still overwrite them', true, 'still stopping'],
  ['the worker is outside its group', false, 'cannot change connectors now'],
])('changes no offsets while %s', async (_, isMember, message) => {
  const store = {
    configs: { connectors: new Map([['files', { config: {} }]]), target: () => 'STOPPED' },
    changes: { until: async (holds: () => boolean) => holds() },
    configLog: { async catchUp() {} },
  };
  const operations = new Operations({ store, herder: { isMember, untilStopped: async () => !isMember } } as never);
  const modify = vi.fn();
  await expect(operations.modifyOffsets('files', modify)).rejects.toThrow(message);
  expect(modify).not.toHaveBeenCalled();
});
