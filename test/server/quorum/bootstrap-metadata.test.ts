/** Which file provides a new cluster's bootstrap metadata, as observed in Apache Kafka 4.4.0. */
import { cpSync, mkdirSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { afterEach, beforeEach, expect, it } from 'vitest';
import { nodeFiles } from '../../../src/runtime/node/node-files.ts';
import { readBootstrap } from '../../../src/server/quorum/bootstrap-metadata.ts';

const SNAPSHOT = '__cluster_metadata-0/00000000000000000000-0000000000.checkpoint';

let directory: string;

beforeEach(() => {
  directory = mkdtempSync(path.join(tmpdir(), 'kts-bootstrap-'));
  mkdirSync(path.join(directory, '__cluster_metadata-0'));
});

afterEach(() => rmSync(directory, { recursive: true, force: true }));

function put(name: string, as: string): void {
  cpSync(path.join(import.meta.dirname, '../../metadata/fixtures', name), path.join(directory, as));
}

function found(): [string, number, number] {
  const { records, source } = readBootstrap(nodeFiles, directory);
  const first = records[0]?.value as { featureLevel: number };
  return [source.replace(directory, 'DIR'), first.featureLevel, records.length];
}

it('reads the first metadata snapshot, as written by 4.4', () => {
  put('kafka-4.4.0-format-static.checkpoint', SNAPSHOT);
  expect(found()).toEqual(['bootstrap', 33, 6]);
  put('kafka-4.3.1-bootstrap.checkpoint', 'bootstrap.checkpoint');
  expect(found()).toEqual(['bootstrap', 33, 6]);
});

it('reads bootstrap.checkpoint when the snapshot has only voters, as written by 4.3', () => {
  put('kafka-4.3.1-bootstrap.checkpoint', 'bootstrap.checkpoint');
  put('kafka-4.3.1-voters.checkpoint', SNAPSHOT);
  expect(found()).toEqual(['the binary bootstrap metadata file: DIR/bootstrap.checkpoint', 30, 6]);
});

it('defaults to the latest metadata.version without either', () => {
  expect(found()).toEqual(['the default bootstrap', 33, 1]);
});
