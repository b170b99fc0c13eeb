/** An accepted --via takes effect: every command that has the option asks the proxy for its cluster. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import fs from 'node:fs';
import os from 'node:os';
import path from 'node:path';
import process from 'node:process';
import { afterAll, describe, expect, it, vi } from 'vitest';
import type { OptionRow } from '../../../src/cli/options/table.ts';
import { ALL_TABLES } from '../../../src/commands/all-options.ts';
import { freePort } from '../../support/free-port.ts';
import { KTS_SOURCE } from '../../support/kts-source.ts';
import { startSocksProxy } from '../../support/proxies.ts';

const BIN = path.resolve(import.meta.dirname, '../../../bin/kts.js');
const directory = fs.mkdtempSync(path.join(os.tmpdir(), 'kts-every-route-'));

const FILES = {
  'cluster.yaml': 'version: 1\ntopics:\n  - name: t\n',
  'offsets.json': '{"version":1,"partitions":[{"topic":"t","partition":0,"offset":1}]}',
  'records.jsonl': '{"a":1}\n',
};
for (const [name, text] of Object.entries(FILES)) fs.writeFileSync(path.join(directory, name), text);

/** The arguments with which each command gets as far as its first connection. A command without a row needs none. */
const ARGUMENTS: Readonly<Record<string, string>> = {
  acls: '--list',
  apply: 'cluster.yaml',
  backup: 'create backups',
  'client-metrics': '--list',
  cluster: 'cluster-id',
  configs: '--describe --topic t',
  connect: '--port 0',
  connectors: 'list',
  'console-consumer': 't',
  'console-producer': 't',
  'console-share-consumer': '--topic t',
  'consumer-groups': '--list',
  'consumer-perf-test': '--topic t --num-records 1',
  copy: 'a b',
  'dead-letters': 't',
  'delegation-tokens': '--describe',
  'delete-records': '--offset-json-file offsets.json --force',
  diff: '--to-bootstrap-server ADDRESS --to-via ROUTE',
  'e2e-latency': '--topic t --num-records 1 --producer-acks 1 --record-size 1',
  export: 't',
  features: 'describe',
  generate: 't',
  grep: 'x t',
  groups: '--list',
  import: '--topic t records.jsonl',
  'leader-election': '--election-type preferred --all-topic-partitions',
  'log-dirs': '--describe',
  'metadata-quorum': 'describe --status',
  mirror: 'run --to-bootstrap-server ADDRESS --to-via ROUTE',
  'producer-perf-test': '--topic t --num-records 1 --record-size 1 --throughput 1',
  'reassign-partitions': '--list',
  replicas: 't',
  'schema-registry': '--port 0',
  schemas: 'list',
  'share-consumer-perf-test': '--topic t --num-records 1',
  'share-groups': '--list',
  sql: 'select*from"t"',
  'streams-application-reset': '--application-id a --dry-run',
  'streams-groups': '--list',
  tail: 't',
  'tail-source': 'records.jsonl --topic t --position-file positions.json',
  topics: '--list',
  transactions: 'list',
  ui: '--port 0',
  'verifiable-consumer': '--topic t --group-id g',
  'verifiable-producer': '--topic t',
  'verifiable-share-consumer': '--topic t --group-id g',
};

/** A profile only stores the route. The others read a backup, a bucket or the journal first, and then connect as `backup` does. */
const LEFT_OUT = ['profile', 'restore', 'tiered', 'undo'];

/** The option that names what a command connects to. */
const TARGETS = { '--bootstrap-server': '', '--schema-registry': 'http://', '--connect-url': 'http://' };

const has = (rows: readonly OptionRow[], name: string) => rows.some(({ names }) => names[0] === name);

afterAll(() => fs.rmSync(directory, { recursive: true }));

describe('--via', () => {
  const tables = ALL_TABLES.filter(({ name, options, subcommands }) => {
    return (
      !LEFT_OUT.includes(name) && [options, ...subcommands.map((sub) => sub.options)].some((rows) => has(rows, '--via'))
    );
  });

  it.each(tables)('takes effect in $name', async ({ name, options, subcommands }) => {
    const proxy = await startSocksProxy();
    const route = `socks5://127.0.0.1:${proxy.port}`;
    const address = `kafka.invalid:${await freePort()}`;
    const words = ARGUMENTS[name]?.replace('ADDRESS', address).replace('ROUTE', route).split(' ') ?? [];
    const subcommand = subcommands.find((sub) => sub.name === words[0] && has(sub.options, '--via'));
    const [option, scheme] =
      Object.entries(TARGETS).find(([target]) => has(subcommand?.options ?? options, target)) ?? [];
    const connection = [option as string, scheme + address, '--via', route];
    const args = subcommand === undefined ? [...connection, ...words] : [...words, ...connection];
    const env = { PATH: process.env['PATH'], HOME: directory, KTS_SOURCE };
    const child = spawn(process.execPath, [BIN, name, ...args], { cwd: directory, env });
    const closed = once(child, 'close');
    let errors = '';
    child.stderr.on('data', (text) => {
      errors += text;
    });
    child.stdin.on('error', () => {}).write('line\n');
    try {
      await vi.waitUntil(() => proxy.targets.length > 0 || child.exitCode !== null, { timeout: 30_000 });
      expect(proxy.targets[0], errors).toBe(address);
    } finally {
      child.kill('SIGKILL');
      await closed;
      proxy.close();
    }
  });
});
