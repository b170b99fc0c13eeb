/** The small metadata files of a log directory: round trips and invalid content. */
import fs from 'node:fs';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { nodeFiles } from '../../src/runtime/node/node-files.ts';
import {
  CorruptCheckpointError,
  encodeEpochCheckpoint,
  encodeOffsetEntry,
  encodeOffsetHeader,
  readEpochCheckpoint,
  readOffsetCheckpoint,
} from '../../src/storage/directories/checkpoint-file.ts';
import {
  readCleanShutdownFile,
  removeCleanShutdownFile,
  writeCleanShutdownFile,
} from '../../src/storage/directories/clean-shutdown-file.ts';
import {
  encodeMetaProperties,
  parseMetaProperties,
  readMetaProperties,
} from '../../src/storage/directories/meta-properties.ts';
import {
  markedPartitionDirectory,
  offsetName,
  offsetOfName,
  parsePartitionDirectory,
} from '../../src/storage/file-names.ts';
import { GroupCommit } from '../../src/storage/log/group-commit.ts';
import {
  CorruptPartitionMetadataError,
  encodePartitionMetadata,
  readPartitionMetadata,
} from '../../src/storage/log/partition-metadata.ts';
import {
  CorruptSnapshotError,
  decodeProducerSnapshot,
  encodeProducerSnapshot,
} from '../../src/storage/producers/producer-snapshot.ts';
import { RecentBatches } from '../../src/storage/producers/recent-batches.ts';
import { removeDirectory, TOPIC_ID, temporaryDirectory } from './support.ts';

let directory: string;
beforeEach(() => {
  directory = temporaryDirectory();
});
afterEach(() => removeDirectory(directory));
const path = (name: string) => join(directory, name);

describe('checkpoints', () => {
  it('hold one topic, partition and offset per line', () => {
    const text =
      encodeOffsetHeader(2) +
      encodeOffsetEntry({ topic: 'a-b', partition: 3 }, 17) +
      encodeOffsetEntry({ topic: 't', partition: 0 }, 2 ** 40);
    expect(text).toBe('0\n2\na-b 3 17\nt 0 1099511627776\n');
    fs.writeFileSync(path('c'), text);
    expect(readOffsetCheckpoint(nodeFiles, path('c'))).toEqual(
      new Map([
        ['a-b-3', 17],
        ['t-0', 2 ** 40],
      ]),
    );
  });

  it('are empty if the file is missing or empty', () => {
    expect(readOffsetCheckpoint(nodeFiles, path('none')).size).toBe(0);
    fs.writeFileSync(path('c'), '');
    expect(readEpochCheckpoint(nodeFiles, path('c'))).toEqual([]);
  });

  it.each([
    ['another version', '1\n0\n'],
    ['a wrong count', '0\n2\nt 0 1\n'],
    ['a word too few', '0\n1\nt 0\n'],
    ['a word too many', '0\n1\nt 0 1 2\n'],
    ['no number', '0\n1\nt 0 x\n'],
    ['a number beyond all offsets', '0\n1\nt 0 99999999999999999999\n'],
    ['zeros', '\0\0\0\0'],
    ['no count', '0\n'],
  ])('with %s are rejected with the file name', (_, text) => {
    fs.writeFileSync(path('c'), text);
    expect(() => readOffsetCheckpoint(nodeFiles, path('c'))).toThrow(CorruptCheckpointError);
    expect(() => readOffsetCheckpoint(nodeFiles, path('c'))).toThrow(path('c'));
  });

  it('of leader epochs hold epoch and start offset', () => {
    const entries = [
      { epoch: 1, startOffset: 0 },
      { epoch: 4, startOffset: 1462 },
    ];
    fs.writeFileSync(path('e'), encodeEpochCheckpoint(entries));
    expect(fs.readFileSync(path('e'), 'utf8')).toBe('0\n2\n1 0\n4 1462\n');
    expect(readEpochCheckpoint(nodeFiles, path('e'))).toEqual(entries);
  });
});

describe('partition.metadata', () => {
  it('is treated as missing if it is incomplete after an unclean shutdown', () => {
    const whole = encodePartitionMetadata(TOPIC_ID);
    for (let size = 0; size < whole.length; size++) {
      for (const zeros of [0, whole.length - size]) {
        fs.writeFileSync(path('m'), whole.slice(0, size) + '\0'.repeat(zeros));
        expect(readPartitionMetadata(nodeFiles, path('m'), false)).toBeNull();
      }
    }
    expect(() => readPartitionMetadata(nodeFiles, path('m'))).toThrow(CorruptPartitionMetadataError);
  });

  it('matches what Kafka writes, without a trailing newline', () => {
    expect(encodePartitionMetadata(TOPIC_ID)).toHaveLength(43);
    fs.writeFileSync(path('m'), encodePartitionMetadata(TOPIC_ID));
    expect(readPartitionMetadata(nodeFiles, path('m'))).toBe(TOPIC_ID);
    expect(readPartitionMetadata(nodeFiles, path('none'))).toBeNull();
    fs.writeFileSync(path('m'), 'version: 1\ntopic_id: x');
    expect(() => readPartitionMetadata(nodeFiles, path('m'))).toThrow(CorruptPartitionMetadataError);
    expect(() => readPartitionMetadata(nodeFiles, path('m'), false)).toThrow(CorruptPartitionMetadataError);
  });
});

describe('meta.properties', () => {
  const properties = { clusterId: '5L6g3nShT-eMCtK--X86sw', nodeId: 1, directoryId: TOPIC_ID };

  it('round-trips, and accepts comments, spaces and escapes as Java writes them', () => {
    expect(parseMetaProperties(encodeMetaProperties(properties), 'p')).toEqual(properties);
    const java = `#\n#Sat Nov 21 15:39:40 UTC 2026\ncluster.id=${properties.clusterId}\nversion = 1\nnode.id: 1\r\ndirectory.id=${TOPIC_ID}\n`;
    expect(parseMetaProperties(java, 'p')).toEqual(properties);
    expect(readMetaProperties(nodeFiles, directory)).toBeNull();
  });

  it.each([
    ['version 0', 'version=0\nbroker.id=1\n'],
    ['no version', 'cluster.id=x\nnode.id=1\n'],
    ['no cluster id', 'version=1\nnode.id=1\n'],
    ['no node id', 'version=1\ncluster.id=x\n'],
    ['a node id that is none', 'version=1\ncluster.id=x\nnode.id=-3\n'],
    ['a directory id that is none', 'version=1\ncluster.id=x\nnode.id=1\ndirectory.id=zz\n'],
    ['no bytes', ''],
  ])('with %s is rejected in one line that names the file', (_, text) => {
    fs.writeFileSync(path('meta.properties'), text);
    expect(() => readMetaProperties(nodeFiles, directory)).toThrow(/^\S*meta\.properties is not usable: [^\n]+$/);
  });
});

describe('.kafka_cleanshutdown', () => {
  it('returns the broker epoch, unless the file is missing or unparsable', async () => {
    expect(readCleanShutdownFile(nodeFiles, directory)).toBeNull();
    await writeCleanShutdownFile(nodeFiles, directory, 18);
    expect(fs.readFileSync(path('.kafka_cleanshutdown'), 'utf8')).toBe('{"version":0,"brokerEpoch":18}');
    expect(readCleanShutdownFile(nodeFiles, directory)).toEqual({ brokerEpoch: 18 });
    fs.writeFileSync(path('.kafka_cleanshutdown'), '');
    expect(readCleanShutdownFile(nodeFiles, directory)).toEqual({ brokerEpoch: -1 });
    removeCleanShutdownFile(nodeFiles, directory);
    expect(readCleanShutdownFile(nodeFiles, directory)).toBeNull();
  });
});

describe('producer snapshots', () => {
  const entry = {
    producerId: 2 ** 33 + 7,
    epoch: 3,
    batches: new RecentBatches([41, 2 ** 41, 4, 1_700_000_000_000]),
    lastTimestamp: 1_700_000_000_000,
    coordinatorEpoch: -1,
    currentTxnFirstOffset: -1,
  };

  it('round-trip, with 46 bytes per producer', () => {
    const bytes = encodeProducerSnapshot([entry, { ...entry, producerId: 1, batches: new RecentBatches() }], 2);
    expect(bytes).toHaveLength(10 + 2 * 46);
    expect(decodeProducerSnapshot(bytes, 's').toArray()).toEqual([
      entry,
      { ...entry, producerId: 1, batches: new RecentBatches() },
    ]);
    expect(encodeProducerSnapshot([], 0)).toHaveLength(10);
  });

  it('are rejected if any bit is flipped or a byte is missing', () => {
    const bytes = encodeProducerSnapshot([entry], 1);
    for (let i = 0; i < bytes.length; i++) {
      const changed = Buffer.from(bytes);
      changed[i] = (changed[i] as number) ^ 1;
      expect(() => decodeProducerSnapshot(changed, 's')).toThrow(CorruptSnapshotError);
      expect(() => decodeProducerSnapshot(bytes.subarray(0, i), 's')).toThrow(CorruptSnapshotError);
    }
  });
});

describe('names', () => {
  it('of segments are twenty digits', () => {
    expect(offsetName(123)).toBe('00000000000000000123');
    expect(offsetOfName('00000000000000000123.log', '.log')).toBe(123);
    for (const name of [
      '123.log',
      '00000000000000000123.index',
      '0000000000000000012x.log',
      '99999999999999999999.log',
    ]) {
      expect(offsetOfName(name, '.log')).toBe(-1);
    }
  });

  it('of partition directories can contain dashes, dots and a suffix', () => {
    expect(parsePartitionDirectory('my-topic.x-12')).toEqual({ topic: 'my-topic.x', partition: 12, kind: 'live' });
    const hex = '0123456789abcdef0123456789abcdef';
    expect(parsePartitionDirectory(`a-b-0.${hex}-delete`)).toEqual({ topic: 'a-b', partition: 0, kind: 'delete' });
    expect(parsePartitionDirectory(`a-0.${hex}-stray`)?.kind).toBe('stray');
    for (const name of ['lost+found', 'topic', 'topic-', '-1', 'topic-99999999999']) {
      expect(parsePartitionDirectory(name)).toBeNull();
    }
    const long = markedPartitionDirectory('x'.repeat(249), 7, 'delete', hex);
    expect(long).toHaveLength(255);
    expect(parsePartitionDirectory(long)?.kind).toBe('delete');
  });
});

describe('GroupCommit', () => {
  it('runs once for all earlier callers, and again for later ones', async () => {
    const ends: (() => void)[] = [];
    const commit = new GroupCommit(() => new Promise((end) => ends.push(end)));
    const first = commit.run();
    const second = commit.run();
    const third = commit.run();
    expect(second).toBe(third);
    expect(ends).toHaveLength(1);
    ends[0]?.();
    await first;
    while (ends.length < 2) await Promise.resolve();
    const fourth = commit.run();
    ends[1]?.();
    await second;
    while (ends.length < 3) await Promise.resolve();
    ends[2]?.();
    await fourth;
    expect(ends).toHaveLength(3);
  });

  it('rejects all callers on failure, and can run again', async () => {
    let fail = true;
    const commit = new GroupCommit(async () => {
      if (fail) throw new Error('no');
    });
    const first = commit.run();
    const second = commit.run();
    await expect(first).rejects.toThrow('no');
    await expect(second).rejects.toThrow('no');
    fail = false;
    await commit.run();
  });
});
