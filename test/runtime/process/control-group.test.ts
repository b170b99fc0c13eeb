import { expect, it } from 'vitest';
import { containerLimitBytes } from '../../../src/runtime/process/control-group.ts';

const V1_UNLIMITED = '9223372036854771712\n';

it.each([
  ['a container', '0::/', { 'memory.max': '256\n' }, 256],
  ['no limit', '0::/a', { 'a/memory.max': 'max\n', 'a/memory.high': 'max\n' }, null],
  ['a slice', '0::/a.slice/kts.service', { 'a.slice/memory.max': '256', 'a.slice/kts.service/memory.max': '900' }, 256],
  ['a throttling limit', '0::/a', { 'a/memory.max': '900', 'a/memory.high': '256' }, 256],
  ['a reservation', '0::/', { 'memory.max': 'max', 'memory.low': '256', 'memory.min': '128' }, null],
  ['a container of version 1', '4:memory:/docker/abc\n0::/', { 'memory/memory.limit_in_bytes': '256' }, 256],
  [
    'a hidden parent of version 1',
    '4:cpu,memory:/ecs/task/abc',
    { 'memory/memory.limit_in_bytes': V1_UNLIMITED, 'memory/memory.stat': 'rss 1\nhierarchical_memory_limit 256\n' },
    256,
  ],
  [
    'a reservation of version 1',
    '4:memory:/',
    { 'memory/memory.limit_in_bytes': V1_UNLIMITED, 'memory/memory.soft_limit_in_bytes': '256' },
    null,
  ],
  ['another system', '', {}, null],
])('finds the enforced limit with %s', (_name, groups, files: Record<string, string>, limit) => {
  const read = (file: string) =>
    file === '/proc/self/cgroup' ? groups : (files[file.replace('/sys/fs/cgroup/', '')] ?? '');
  expect(containerLimitBytes(read)).toBe(limit);
});
