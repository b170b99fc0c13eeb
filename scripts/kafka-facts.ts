/**
 * Extracts the messages, records, error codes, config keys and tool options of an Apache Kafka version from its jars.
 * The tests then show what kts has to update. Needs java and mvn.
 *
 *  node scripts/kafka-facts.ts 4.4.0
 */
import { spawnSync } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import path from 'node:path';
import process from 'node:process';
import { fetchKafka } from './foreign-programs.ts';

interface Definition {
  readonly apiKey?: number;
  readonly type: string;
  readonly name: string;
  readonly fields?: readonly unknown[];
}

const TESTS = path.resolve(import.meta.dirname, '..', 'test');
const PROGRAM = path.join(import.meta.dirname, 'facts', 'KafkaFacts.java');

/** The jars that define the content of each output file. */
const MESSAGES: Readonly<Record<string, readonly string[]>> = {
  rpc: ['kafka-clients'],
  'metadata-records': ['kafka-metadata'],
  'group-coordinator-records': ['kafka-group-coordinator'],
  'share-coordinator-records': ['kafka-share-coordinator'],
  'transaction-coordinator-records': ['kafka-transaction-coordinator'],
  'storage-files': ['kafka-storage', 'kafka-raft'],
};

function ask(jars: string, what: string): string {
  const { status, stdout } = spawnSync('java', ['-cp', path.join(jars, '*'), PROGRAM, what], {
    encoding: 'utf8',
    maxBuffer: 1 << 28,
    stdio: ['ignore', 'pipe', 'inherit'],
  });
  if (status !== 0) throw new Error(`KafkaFacts ${what} exited with ${status}`);
  return stdout;
}

/** Parses a definition, which is JSON with whole-line comments, and drops its descriptions. */
function definition(text: string): Definition {
  const bare = text.replace(/^\s*\/\/.*$/gm, '');
  const parsed = JSON.parse(bare, (key, value) => (key === 'about' ? undefined : value)) as Definition;
  // Removed messages have no fields.
  return { ...parsed, fields: parsed.fields ?? [] };
}

const KINDS = ['request', 'response'];

/** Sorts by API or record key, with a request before its response. Entries without a key come last, by name. */
function compare(one: Definition, other: Definition): number {
  const byKey = (one.apiKey ?? Number.MAX_SAFE_INTEGER) - (other.apiKey ?? Number.MAX_SAFE_INTEGER);
  if (byKey !== 0) return byKey;
  const byKind = KINDS.indexOf(one.type) - KINDS.indexOf(other.type);
  return byKind || (one.name < other.name ? -1 : 1);
}

function messageFiles(jars: string): Map<string, string> {
  const found = JSON.parse(ask(jars, 'messages')) as { readonly jar: string; readonly text: string }[];
  const files = new Map<string, string>();
  for (const [file, owners] of Object.entries(MESSAGES)) {
    const own = found.filter(({ jar }) => owners.some((owner) => new RegExp(`^${owner}-\\d`).test(jar)));
    const rows = own.map(({ text }) => definition(text)).sort(compare);
    files.set(`fixtures/protocol/${file}.json`, `[\n${rows.map((row) => JSON.stringify(row)).join(',\n')}\n]\n`);
  }
  return files;
}

const version = process.argv[2];
if (version === undefined) throw new Error('missing Kafka version; for example: node scripts/kafka-facts.ts 4.4.0');
const jars = fetchKafka(version);
if (jars === null)
  throw new Error(`cannot get the Kafka ${version} jars: this needs java, and mvn for the first download`);
const files = messageFiles(jars);
files.set('fixtures/protocol/error-codes.json', ask(jars, 'errors'));
files.set('config/facts/config-keys.json', ask(jars, 'configs'));
files.set('fixtures/kafka-version.txt', `${version}\n`);
for (const [file, text] of files) {
  writeFileSync(path.join(TESTS, file), text);
  process.stdout.write(`test/${file}\n`);
}
