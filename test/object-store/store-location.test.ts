import { resolve } from 'node:path';
import { pathToFileURL } from 'node:url';
import { expect, it } from 'vitest';
import { parseStoreUrl } from '../../src/object-store/store-location.ts';

it.each([
  ['s3://bucket', { prefix: '' }],
  ['s3://bucket/', { prefix: '' }],
  ['s3://bucket/a/b%20@c', { prefix: 'a/b%20@c/' }],
  [
    's3://bucket/a/?endpoint=http://localhost:9000&region=eu-west-1&path-style=false',
    { prefix: 'a/', endpoint: 'http://localhost:9000', region: 'eu-west-1', isPathStyle: false },
  ],
])('parses %s', (url, expected) => {
  expect(parseStoreUrl(url)).toEqual({ kind: 's3', bucket: 'bucket', ...expected });
});

it('parses a path and a file URL', () => {
  const path = resolve('/var/old records');
  for (const url of [path, pathToFileURL(path).href]) {
    expect(parseStoreUrl(url)).toEqual({ kind: 'directory', path, prefix: '' });
  }
});

it.each([
  ['relative/path', /use s3:/],
  ['gs://bucket', /use s3:/],
  ['s3://', /bucket name/],
  ['s3://localhost:9000/bucket', /\?endpoint=/],
  ['s3://bucket/a/../b', /prefix/],
  ['s3://bucket//a', /prefix/],
  ['s3://bucket?endpoint=localhost:9000', /endpoint must/],
  ['s3://bucket?region=', /region must/],
  ['s3://bucket?region=a&region=b', /at most once/],
  ['s3://bucket?path-style=yes', /true or false/],
  ['s3://bucket/c&endpoint=http://127.0.0.1:9', /'\?' instead of '&'/],
  ['s3://bucket&region=a', /'\?' instead of '&'/],
  ['s3://bucket?region=a&regoin=x', /unknown parameter 'regoin'/],
  ['file:///a?b', /%3F/],
])('rejects %s', (url, message) => {
  expect(() => parseStoreUrl(url)).toThrow(message);
});

it.each([
  's3://id:hunter2@bucket/a',
  's3://id:hunter2/more@bucket',
  's3://id:hunter2',
  's3://bucket?secretAccessKey=hunter2',
  's3://bucket?other=hunter2',
  's3://bucket?hunter2',
  's3://bucket/c&other=hunter2',
  's3://bucket?endpoint=https://id:hunter2@host',
  'https://id:hunter2@host/bucket',
])('rejects %s without repeating the secret', (url) => {
  expect(() => parseStoreUrl(url)).toThrow(/^invalid store URL(?!.*hunter2)/);
});
