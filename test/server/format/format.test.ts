/** Compared with Kafka 4.4.0's output for the same options. */
import { chmodSync, mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { KtsError } from '../../../src/base/kts-error.ts';
import { uuidToBytes } from '../../../src/base/uuid.ts';
import { ConfigError } from '../../../src/config/config-error.ts';
import { decodeRecord, type MetadataRecord } from '../../../src/metadata/records.ts';
import { batchSizeAt } from '../../../src/protocol/batch/batch.ts';
import { SnapshotContent } from '../../../src/raft/log/snapshot-files.ts';
import { nodeFiles } from '../../../src/runtime/node/node-files.ts';
import { nodeRandom } from '../../../src/runtime/node/node-time.ts';
import { formatDirectories } from '../../../src/server/format/format-directories.ts';
import { type FormatConfig, type FormatOptions, NO_FORMAT_OPTIONS } from '../../../src/server/format/format-options.ts';
import { storageInfo, storageInfoLines } from '../../../src/server/format/storage-info.ts';
import { readMetaProperties } from '../../../src/storage/directories/meta-properties.ts';
import { fixture } from '../../metadata/support.ts';

const CLUSTER_ID = 'Z2m4mKBFQvmNMZ2rQ0aQ3A';
const SNAPSHOT = '__cluster_metadata-0/00000000000000000000-0000000000.checkpoint';
const NOW_MS = Date.UTC(2026, 10, 21, 15, 54, 41);

let directory: string;

beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), 'kts-format-'));
});

afterEach(() => {
  rmSync(directory, { recursive: true, force: true });
});

const runtime = { files: nodeFiles, random: nodeRandom, clock: { nowMs: () => NOW_MS } };

function config(more: Partial<FormatConfig> = {}): FormatConfig {
  const dir = join(directory, 'a');
  return {
    nodeId: 1,
    processRoles: new Set(['broker', 'controller'] as const),
    logDirs: [dir],
    metadataLogDir: dir,
    controllerListenerNames: ['CONTROLLER'],
    quorumVoters: [{}],
    advertisedControllerListeners: [{ host: '127.0.0.1', port: 29193 }],
    ...more,
  };
}

const DYNAMIC = { quorumVoters: [] };

function format(options: Partial<FormatOptions> = {}, with_: FormatConfig = config()): string[] {
  const lines: string[] = [];
  formatDirectories(runtime, with_, { ...NO_FORMAT_OPTIONS, clusterId: CLUSTER_ID, ...options }, (line) =>
    lines.push(line.replaceAll(directory, 'DIR')),
  );
  return lines;
}

function errorOf(options: Partial<FormatOptions>, with_?: FormatConfig): string {
  try {
    format(options, with_);
    return 'no error';
  } catch (error) {
    const { message } = error as Error;
    const text = message.replaceAll(directory, 'DIR');
    if (error instanceof ConfigError) return `${error.exception}: ${text}`;
    expect(error).toBeInstanceOf(KtsError);
    return text;
  }
}

function bootstrapRecords(dir = 'a'): MetadataRecord[] {
  const path = join(directory, dir, SNAPSHOT);
  const content = new SnapshotContent({ endOffset: 0, epoch: 0 }, readFileSync(path), path);
  return [...content.batches()].flat().map((value) => decodeRecord(value));
}

const levels = () =>
  Object.fromEntries(
    bootstrapRecords().map((record) =>
      record.type === 'featureLevel' ? [record.value.name, record.value.featureLevel] : [record.type, 0],
    ),
  );

const TEXT =
  "Bootstrap metadata: BootstrapMetadata(records=[ApiMessageAndVersion(FeatureLevelRecord(name='metadata.version', featureLevel=33) at version 0), ApiMessageAndVersion(FeatureLevelRecord(name='eligible.leader.replicas.version', featureLevel=1) at version 0), ApiMessageAndVersion(FeatureLevelRecord(name='group.version', featureLevel=1) at version 0), ApiMessageAndVersion(FeatureLevelRecord(name='share.version', featureLevel=2) at version 0), ApiMessageAndVersion(FeatureLevelRecord(name='streams.version', featureLevel=1) at version 0), ApiMessageAndVersion(FeatureLevelRecord(name='transaction.version', featureLevel=2) at version 0)], metadataVersionLevel=33, source=format command)";

describe('formatting a static node', () => {
  it('prints and writes the same as Kafka', () => {
    expect(format()).toEqual([TEXT, 'Formatting metadata directory DIR/a with metadata.version 4.4-IV2.']);
    expect(readdirSync(join(directory, 'a')).sort()).toEqual(['__cluster_metadata-0', 'meta.properties']);
    const { directoryId } = readMetaProperties(nodeFiles, join(directory, 'a')) ?? {};
    expect(readFileSync(join(directory, 'a', 'meta.properties'), 'utf8')).toBe(
      `#\n#Sat Nov 21 15:54:41 UTC 2026\nnode.id=1\ndirectory.id=${directoryId}\nversion=1\ncluster.id=${CLUSTER_ID}\n`,
    );
  });

  it('formats several directories, including the metadata directory', () => {
    const [a, b, meta] = ['a', 'b', 'meta'].map((name) => join(directory, name)) as [string, string, string];
    expect(format({}, config({ logDirs: [a, b], metadataLogDir: meta })).slice(1)).toEqual([
      'Formatting metadata directory DIR/meta with metadata.version 4.4-IV2.',
      'Formatting data directory DIR/b with metadata.version 4.4-IV2.',
      'Formatting data directory DIR/a with metadata.version 4.4-IV2.',
    ]);
    const ids = [a, b, meta].map((dir) => readMetaProperties(nodeFiles, dir)?.directoryId);
    expect(new Set(ids).size).toBe(3);
    rmSync(b, { recursive: true });
    expect(format({ ignoreFormatted: true }, config({ logDirs: [a, b], metadataLogDir: meta })).slice(1)).toEqual([
      'Formatting data directory DIR/b with metadata.version 4.4-IV2.',
    ]);
    expect(format({ ignoreFormatted: true }, config({ logDirs: [a, b], metadataLogDir: meta }))).toEqual([
      'All of the log directories are already formatted.',
    ]);
  });

  it('rejects directories that are already formatted, identically or differently', () => {
    format();
    expect(errorOf({})).toBe(
      'Log directory DIR/a is already formatted. Use --ignore-formatted to ignore this directory and format the others.',
    );
    expect(errorOf({ clusterId: 'other', ignoreFormatted: true })).toBe(
      `java.lang.RuntimeException: Invalid cluster.id in: DIR/a/meta.properties. Expected other, but read ${CLUSTER_ID}`,
    );
    expect(errorOf({ ignoreFormatted: true }, config({ nodeId: 2 }))).toMatch(
      /^java.lang.RuntimeException: Stored node id 1 doesn't match previous node id 2 in DIR\/a\/meta.properties\./,
    );
  });

  it('skips a file in place of a directory', () => {
    writeFileSync(join(directory, 'a'), '');
    const lines: string[] = [];
    const options = { ...NO_FORMAT_OPTIONS, clusterId: CLUSTER_ID };
    expect(() => formatDirectories(runtime, config(), options, (line) => lines.push(line))).toThrow(
      'No available log directories to format.',
    );
    expect(lines).toEqual([`I/O error trying to read log directory ${join(directory, 'a')}. Ignoring...`]);
  });

  it('accepts any string as a cluster id', () => {
    format({ clusterId: 'not-a uuid:=' });
    expect(readMetaProperties(nodeFiles, join(directory, 'a'))?.clusterId).toBe('not-a uuid:=');
  });
});

describe('the first snapshot', () => {
  const ID = 'JEXY6aqzQY-32P5TStzaFg';

  /** Masks what varies between runs: timestamps, checksums and generated directory ids. */
  function comparable(bytes: Uint8Array): Buffer {
    const copy = Buffer.from(bytes);
    for (let at = 0; at < copy.length; at += batchSizeAt(copy, at)) {
      copy.fill(0, at + 17, at + 21);
      copy.fill(0, at + 27, at + 43);
    }
    const { control } = new SnapshotContent({ endOffset: 0, epoch: 0 }, Buffer.from(bytes), 'snapshot');
    const timestamp = Buffer.alloc(8);
    timestamp.writeBigInt64BE(BigInt(control.headerTimestampMs ?? 0));
    const own = (control.voters ?? []).filter(({ directoryId }) => directoryId !== ID);
    const directoryIds = own.map((voter) => {
      const id = Buffer.alloc(16);
      uuidToBytes(voter.directoryId, id, 0);
      return id;
    });
    for (const part of [timestamp, ...directoryIds]) {
      const at = copy.indexOf(part);
      if (at >= 0) copy.fill(0, at, at + part.length);
    }
    return copy;
  }

  it.each([
    ['static', {}, {}],
    ['s', { standalone: true }, DYNAMIC],
    ['I', { initialControllers: `2@h:9093:${ID}` }, DYNAMIC],
    ['N', { noInitialControllers: true }, DYNAMIC],
  ])('of a controller matches Kafka 4.4.0 byte for byte (%s)', (name, options, more) => {
    format(options, config(more));
    const mine = readFileSync(join(directory, 'a', SNAPSHOT));
    expect(comparable(mine)).toEqual(comparable(fixture(`format-${name}.checkpoint`, '4.4.0')));
  });

  it('is not written by a broker-only node', () => {
    format({}, config({ processRoles: new Set(['broker'] as const) }));
    expect(readdirSync(join(directory, 'a'))).toEqual(['meta.properties']);
  });
});

describe('features', () => {
  it.each([
    ['3.9-IV0', { 'metadata.version': 21 }],
    ['3.9', { 'metadata.version': 21 }],
    ['4.0', { 'metadata.version': 25, 'group.version': 1, 'transaction.version': 2 }],
    ['4.0.1', { 'metadata.version': 25, 'group.version': 1, 'transaction.version': 2 }],
    [
      '4.2-IV0',
      {
        'metadata.version': 28,
        'eligible.leader.replicas.version': 1,
        'group.version': 1,
        'share.version': 1,
        'transaction.version': 2,
      },
    ],
  ])('of release %s', (releaseVersion, expected) => {
    format({ releaseVersion });
    expect(levels()).toEqual(expected);
  });

  it('can be set individually: the last value wins, and level 0 is not written', () => {
    format({ features: ['transaction.version=2', 'transaction.version=1', 'share.version=0'] });
    expect(levels()).toMatchObject({ 'transaction.version': 1, 'streams.version': 1 });
    expect(levels()).not.toHaveProperty('share.version');
  });

  it('may include metadata.version', () => {
    format({ features: ['metadata.version=20'] });
    expect(levels()).toEqual({ 'metadata.version': 20 });
  });

  const FLAGS = 'one of the flags --standalone, --initial-controllers, or --no-initial-controllers is used.';
  it.each([
    [
      { releaseVersion: '9.9' },
      /^Unknown metadata.version '9.9'. Supported metadata.version are: 3.3-IV3, .*, 4.4-IV2$/,
    ],
    [{ releaseVersion: '4.5-IV0' }, /^Unknown metadata.version '4.5-IV0'/],
    [
      { features: ['no.such.feature=1'] },
      'Unsupported feature: no.such.feature. Supported features are: eligible.leader.replicas.version, group.version, kraft.version, share.version, streams.version, transaction.version',
    ],
    [
      { features: ['transaction.version=99'] },
      'java.lang.IllegalArgumentException: No feature:transaction.version with feature level 99',
    ],
    [
      { features: ['transaction.version'] },
      "java.lang.RuntimeException: Can't parse feature=level string transaction.version: equals sign not found.",
    ],
    [
      { features: ['group.version=x'] },
      "java.lang.RuntimeException: Can't parse feature=level string group.version=x: unable to parse x as a short.",
    ],
    [
      { features: ['metadata.version=20'], releaseVersion: '3.9-IV0' },
      'Use --release-version instead of --feature metadata.version=X to avoid ambiguity.',
    ],
    [
      { features: ['kraft.version=1'] },
      `Cannot set kraft.version to 1 unless controller.quorum.voters is empty and ${FLAGS} For dynamic controllers support, try using one of --standalone, --initial-controllers, or --no-initial-controllers and removing controller.quorum.voters.`,
    ],
  ])('%j are rejected', (options, message) => {
    const error = errorOf(options);
    if (typeof message === 'string') expect(error).toBe(message);
    else expect(error).toMatch(message);
  });
});

describe('a dynamic quorum', () => {
  const dynamic = () => config(DYNAMIC);
  const snapshotPath = () => join(directory, 'a', SNAPSHOT);

  it('starts with only this node', () => {
    const lines = format({ standalone: true }, dynamic());
    expect(lines[1]).toBe('Formatting dynamic metadata voter directory DIR/a with metadata.version 4.4-IV2.');
    expect(statSync(snapshotPath()).mode & 0o777).toBe(0o400);
    const { control } = new SnapshotContent({ endOffset: 0, epoch: 0 }, readFileSync(snapshotPath()), 'x');
    expect(control).toMatchObject({ kraftVersion: 1, headerTimestampMs: NOW_MS });
    expect(control.voters).toEqual([
      {
        id: 1,
        directoryId: readMetaProperties(nodeFiles, join(directory, 'a'))?.directoryId,
        endpoints: [{ name: 'CONTROLLER', host: '127.0.0.1', port: 29193 }],
        kraftVersion: { min: 0, max: 1 },
      },
    ]);
  });

  it("starts with the given voters, which set this node's directory id", () => {
    const initialControllers = '2@h2:9094:KEXY6aqzQY-32P5TStzaFg,1@h1:9093:JEXY6aqzQY-32P5TStzaFg';
    format({ initialControllers }, dynamic());
    expect(readMetaProperties(nodeFiles, join(directory, 'a'))?.directoryId).toBe('JEXY6aqzQY-32P5TStzaFg');
    const { control } = new SnapshotContent({ endOffset: 0, epoch: 0 }, readFileSync(snapshotPath()), 'x');
    expect(control.voters?.map((voter) => voter.id)).toEqual([1, 2]);
  });

  it('can start with voters that exclude this node', () => {
    const lines = format({ initialControllers: '2@h:9093:JEXY6aqzQY-32P5TStzaFg' }, dynamic());
    expect(lines[1]).toBe('Formatting dynamic metadata directory DIR/a with metadata.version 4.4-IV2.');
  });

  it('can be joined by a node without initial voters', () => {
    expect(format({ noInitialControllers: true }, dynamic())[1]).toMatch(/^Formatting metadata directory/);
    expect(readdirSync(join(directory, 'a')).sort()).toEqual(['__cluster_metadata-0', 'meta.properties']);
  });

  it('needs no voters on a broker', () => {
    const broker = config({ ...DYNAMIC, processRoles: new Set(['broker'] as const) });
    expect(format({}, broker)[1]).toMatch(/^Formatting metadata directory/);
    expect(errorOf({ standalone: true }, broker)).toBe('You can only use --standalone on a controller.');
  });

  const parse = 'java.lang.IllegalArgumentException: ';
  it.each([
    [
      {},
      'Because controller.quorum.voters is not set on this controller, you must specify one of the following: --standalone, --initial-controllers, or --no-initial-controllers.',
    ],
    [
      { standalone: true, features: ['kraft.version=0'] },
      'Cannot set kraft.version to 0 if controller.quorum.voters is empty and one of the flags --standalone, --initial-controllers, or --no-initial-controllers is used. For dynamic controllers support, try removing the --feature flag for kraft.version.',
    ],
    [{ initialControllers: '1@localhost' }, `${parse}No colon following hostname could be found.`],
    [{ initialControllers: '1@localhost:29193' }, `${parse}No colon following port could be found.`],
    [{ initialControllers: '1:29193' }, `${parse}No @ found in dynamic voter string.`],
    [{ initialControllers: '' }, `${parse}No voters given.`],
    [
      { initialControllers: 'x@h:1:JEXY6aqzQY-32P5TStzaFg' },
      `${parse}Failed to parse node id in dynamic voter string.`,
    ],
    [{ initialControllers: '1@h:xx:JEXY6aqzQY-32P5TStzaFg' }, `${parse}Failed to parse port in dynamic voter string.`],
    [
      { initialControllers: '1@h:1:JEXY6aqzQY-32P5TStzaFg,1@h:2:KEXY6aqzQY-32P5TStzaFg' },
      `${parse}Node id 1 was specified more than once.`,
    ],
  ])('rejects %j', (options, message) => {
    expect(errorOf(options, dynamic())).toBe(message);
  });

  it('cannot be combined with static voters', () => {
    expect(errorOf({ standalone: true })).toMatch(/^You cannot specify controller.quorum.voters and format the node/);
  });
});

describe('SCRAM credentials', () => {
  it('match the keys that Kafka computes', () => {
    format({ addScram: ['SCRAM-SHA-256=[name=alice,password=alice-secret,salt=YWJj,iterations=4096]'] });
    const record = bootstrapRecords().at(-1);
    expect(record?.type).toBe('userScramCredential');
    const value = record?.value as never as Record<string, Buffer>;
    const { name, mechanism, salt, storedKey, serverKey, iterations } = value;
    expect([name, mechanism, iterations, salt?.toString()]).toEqual(['alice', 1, 4096, 'abc']);
    expect(storedKey?.toString('base64')).toBe('WCmBzC6k+W1+fMoNl1DHI8v7WTZ/qYLAixk7I2688y0=');
    expect(serverKey?.toString('base64')).toBe('TCBWlegKoxEEPUdc5wMkNrFtFdUE7Hqna66Cc5BCsDI=');
  });

  it("are printed in Java's byte format", () => {
    const [text] = format({ addScram: ['SCRAM-SHA-512=[name="bob",password=x,salt=//8=]'] });
    expect(text).toContain("UserScramCredentialRecord(name='bob', mechanism=2, salt=[-1, -1], storedKey=[");
  });

  it.each([
    ['SCRAM-SHA-256=[name=alice]', "You must supply one of 'password' or 'saltedpassword' to add-scram"],
    ['PLAIN=[name=alice,password=x]', 'The add-scram mechanism PLAIN is not supported.'],
    [
      'SCRAM-SHA-512=[name=bob,iterations=4000,password=x]',
      "The 'iterations' value must be >= 4096 for add-scram using SCRAM_SHA_512",
    ],
    [
      'SCRAM-SHA-512=[name=bob,iterations=20000,password=x]',
      "The 'iterations' value must be <= 16384 for add-scram using SCRAM_SHA_512",
    ],
    ['SCRAM-SHA-512=[iterations=8192,password=x]', "You must supply 'name' to add-scram"],
    ['SCRAM-SHA-512=[name=bob,saltedpassword=abc=]', "You must supply 'salt' with 'saltedpassword' to add-scram"],
    ['SCRAM-SHA-512=name=bob,password=abc', 'Expected configuration string to start with ['],
    ['SCRAM-SHA-512', "Failed to find equals sign in SCRAM argument 'SCRAM-SHA-512'"],
    ['SCRAM-SHA-512:alice:hush', "Failed to find equals sign in SCRAM argument 'SCRAM-SHA-512…'"],
    ['SCRAM-SHA-512=[name=bob,password=abc,salt=YWJj,foo=1]', 'Unknown SCRAM configurations: foo'],
    // Error messages do not echo passwords.
    ['SCRAM-SHA-512=[name=bob,password=abc,def]', 'Failed to find equals sign in component 3'],
    ['SCRAM-SHA-512=[name=bob,salt=YWJj,saltedpassword=a!c]', 'Failed to decode given saltedpassword'],
  ])('%s is rejected', (argument, message) => {
    expect(errorOf({ addScram: [argument] })).toBe(message);
  });

  it('require a metadata.version that supports them', () => {
    expect(errorOf({ releaseVersion: '3.4', addScram: ['SCRAM-SHA-512=[name=bob,password=x]'] })).toBe(
      'SCRAM is only supported in metadata.version 3.5-IV2 or later.',
    );
  });
});

describe('storage info', () => {
  const info = (...names: string[]) => {
    const logDirs = names.map((name) => join(directory, name));
    return storageInfoLines(storageInfo(nodeFiles, { logDirs, metadataLogDir: logDirs[0] as string })).map((line) =>
      line.replaceAll(directory, 'DIR'),
    );
  };
  const metadata = (name: string) => {
    const { clusterId, directoryId } = readMetaProperties(nodeFiles, join(directory, name)) ?? {};
    return `Found metadata: {cluster.id=${clusterId}, directory.id=${directoryId}, node.id=1, version=1}`;
  };

  it('shows a formatted directory', () => {
    format();
    expect(info('a')).toEqual(['Found log directory:', '  DIR/a', '', metadata('a'), '']);
  });

  it('reports paths that are missing, not directories or not formatted', () => {
    format();
    writeFileSync(join(directory, 'file'), '');
    nodeFiles.makeDirectorySync(join(directory, 'empty'));
    expect(info('a', 'none', 'file', 'empty')).toEqual([
      'Found log directories:',
      '  DIR/a',
      '  DIR/empty',
      '',
      metadata('a'),
      '',
      'Found problems:',
      '  DIR/empty is not formatted.',
      '  DIR/file is not a directory',
      '  DIR/none does not exist',
      '',
    ]);
  });

  it('detects two cluster ids in one node', () => {
    const dirs = ['a', 'b'].map((name) => join(directory, name)) as [string, string];
    format({}, config({ logDirs: [dirs[0]], metadataLogDir: dirs[0] }));
    format({ clusterId: 'other' }, config({ logDirs: [dirs[1]], metadataLogDir: dirs[1] }));
    expect(info('a', 'b').slice(-3)).toEqual([
      'Found problem:',
      '  Mismatched cluster IDs between storage directories.',
      '',
    ]);
  });
});

it.runIf(process.platform !== 'win32')('closes new directories to other users, and leaves existing ones alone', () => {
  const directories = ['a', 'parent/b', 'existing'].map((name) => join(directory, name));
  mkdirSync(join(directory, 'existing'));
  chmodSync(join(directory, 'existing'), 0o775);
  formatDirectories(
    runtime,
    config({ logDirs: directories }),
    { ...NO_FORMAT_OPTIONS, clusterId: CLUSTER_ID },
    () => {},
  );
  expect(directories.map((path) => statSync(path).mode & 0o777)).toEqual([0o700, 0o700, 0o775]);
});
