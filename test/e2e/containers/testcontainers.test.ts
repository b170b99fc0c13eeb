/** Runs the guide's Testcontainers snippets, and variants of them for the libraries' other start scripts. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import fs from 'node:fs';
import os from 'node:os';
import path from 'node:path';
import process from 'node:process';
import { expect, it, onTestFinished } from 'vitest';
import { docker, expectRoundTrip, IMAGE, uniqueName } from './docker.ts';
import type { Language } from './libraries.ts';

const GUIDE = fs.readFileSync('docs/guides/deploy/containers.md', 'utf8');
const LIBRARIES: Partial<Record<Language, string>> = JSON.parse(process.env['KTS_TEST_LIBRARIES'] ?? '{}');

/** Each returns the command that runs a snippet. The program waits for its input to end after printing the address. */
const COMMANDS: Record<Language, (snippet: string, library: string) => string[]> = {
  java(snippet, library) {
    const directory = fs.mkdtempSync(path.join(os.tmpdir(), 'kts-testcontainers-'));
    onTestFinished(() => fs.rmSync(directory, { recursive: true }));
    const main = snippet.replace('\n\n', '\nclass Main { public static void main(String[] args) throws Exception {\n');
    fs.writeFileSync(`${directory}/Main.java`, `${main.replace(/println.*/, '$& System.in.read();')}}}`);
    return ['java', '-XX:TieredStopAtLevel=1', '-cp', `${library}/*`, `${directory}/Main.java`];
  },
  python: (snippet) => ['python3', '-uc', snippet.replace(/print.*/, '$&; open(0).read()')],
  js(snippet) {
    const program = snippet.replace(/console\.log.*/, '$& await process.stdin.toArray();');
    return [process.execPath, '--input-type=module', '-e', program];
  },
};

const CONFLUENT = { 'apache/kafka': 'confluentinc/cp-kafka' };
const DEPRECATED = { ...CONFLUENT, 'kafka.KafkaContainer': 'containers.KafkaContainer' };

/** The language, the set-up, and the replacements that turn the guide's snippet into that set-up. */
const SETUPS: readonly (readonly [Language, string, Readonly<Record<string, string>>])[] = [
  ['java', "the guide's snippet", {}],
  ['java', 'ConfluentKafkaContainer', { ...CONFLUENT, KafkaContainer: 'ConfluentKafkaContainer' }],
  ['java', 'the deprecated class with ZooKeeper', DEPRECATED],
  ['java', 'the deprecated class with KRaft', { ...DEPRECATED, '(image)': '(image).withKraft()' }],
  ['python', "the guide's snippet", {}],
  ['python', 'ZooKeeper', { '.with_kraft()': '' }],
  ['js', "the guide's snippet", {}],
  ['js', 'ZooKeeper', { '8.0.0': '7.6.0' }],
  ['js', 'KRaft before Confluent 7.4', { '8.0.0': '7.3.0', '.start()': '.withKraft().start()' }],
];

it.for(SETUPS)('starts the image from %s with %s', async ([language, , replacements], { skip }) => {
  const library = LIBRARIES[language] ?? skip('the library is not installed');
  let snippet = new RegExp(`\`\`\`${language}\n([^\`]*(?:\`[^\`]+)*?)\`\`\``).exec(GUIDE)?.[1] ?? '';
  for (const [text, replacement] of Object.entries(replacements)) {
    expect(snippet).toContain(text);
    snippet = snippet.replaceAll(text, replacement);
  }
  const [named = '', tag = ''] = /(?<=["'])kts[\w-]*(:[\d.]+)?/.exec(snippet) ?? [];
  const image = `${uniqueName()}${tag}`;
  await docker('tag', IMAGE, image);
  onTestFinished(async () => void (await docker('rmi', '--force', image)));

  const [program, ...args] = COMMANDS[language](snippet.replace(named, image), library);
  const child = spawn(program as string, args, { cwd: library });
  onTestFinished(() => void child.stdin.end());
  const errors = child.stderr.toArray();
  const exited = once(child, 'exit');
  const printed = await Promise.race([once(child.stdout, 'data'), exited.then(() => errors)]);
  const server = /^(?:PLAINTEXT:\/\/)?(\S+:\d+)\s*$/.exec(printed.join(''))?.[1];
  expect(server, printed.join('')).toBeDefined();
  await expectRoundTrip(server as string, 'paid');
  child.stdin.end();
  expect((await exited)[0], (await errors).join('')).toBe(0);
});
