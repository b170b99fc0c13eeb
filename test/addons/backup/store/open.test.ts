import { expect, it } from 'vitest';
import { withBackups } from '../../../../src/addons/backup/store/open.ts';
import { nodeRuntime } from '../../../../src/runtime/node/node-runtime.ts';
import type { Runtime } from '../../../../src/runtime/runtime.ts';

const open = (place: string, runtime: Runtime = nodeRuntime) =>
  withBackups(runtime, place, 'write', async () => 'opened');

it.each([
  's3:/bkt/bk?endpoint=http://127.0.0.1:28000',
  's3:',
  's3:bkt',
  's3//bkt',
  ' s3://bkt',
  'S3://bkt?endpoint=http://127.0.0.1:28000',
  's3a://bkt',
  'gs://bkt',
  'file:///backups',
  'https://id:hunter2@127.0.0.1/bkt',
])('rejects %s', async (place) => {
  await expect(open(place)).rejects.toThrow(/^invalid backup location(?!.*hunter2)/);
});

it.each(['C:\\backups', 'c:/backups', 'backup-10:30', './s3:/bkt', 's3', 's3/bkt'])(
  'takes %s as a path',
  async (place) => {
    expect(await open(place)).toBe('opened');
  },
);

it('opens an existing directory that is named like a URL', async () => {
  const files = Object.create(nodeRuntime.files, { statSync: { value: () => nodeRuntime.files.statSync('.') } });
  expect(await open('s3:/bkt', { ...nodeRuntime, files })).toBe('opened');
});
