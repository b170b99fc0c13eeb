import { describe, expect, it } from 'vitest';
import { ktsNodes, ktsProcesses } from '../../../src/cli/nodes/kts-processes.ts';

const process = (line: string, pid = 1) => ({ pid, words: line.split(' ') });

describe('kts processes', () => {
  it.each([
    ['java /opt/kts/bin/kts.js kafka.Kafka a.properties', 'server-start', ['a.properties']],
    ['/opt/kafka/bin/.kts/java /opt/kts/bin/kts.js kafka.Kafka a b', 'server-start', ['a', 'b']],
    ['/usr/bin/node /usr/local/bin/kts server-start', 'server-start', []],
    ['node --max-old-space-size=100 -r ./x.js bin/kts.js server-start a', 'server-start', ['a']],
    ['node bin/kts.js kafka.tools.ConsoleConsumer --topic t', 'console-consumer', ['--topic', 't']],
  ])('include %s', (line, tool, words) => {
    expect(ktsProcesses([process(line, 7)])).toEqual([{ pid: 7, tool, words }]);
  });

  it.each([
    "a real broker's JVM: java -cp /opt/kafka/libs/* kafka.Kafka a.properties",
    'a shell that starts one: sh -c node /opt/kts/bin/kts.js server-start',
    'somebody who looks for one: grep kts.js kafka.Kafka',
    'another script with such words: node lint.js kts.js server-start',
    'what only starts a node in the background: node kts.js server-start -daemon a.properties',
    'kts itself, listing: node kts.js jps --',
    'kts without words: node kts.js',
    'the name alone: kts',
  ])('exclude %s', (text) => {
    expect(ktsProcesses([process(text.slice(text.indexOf(': ') + 2))])).toEqual([]);
  });

  it('are classified as nodes or clients', () => {
    const all = [process('node kts.js console-producer', 1), process('java kts.js kafka.Kafka a', 2)];
    expect(ktsNodes(all).map(({ pid }) => pid)).toEqual([2]);
  });
});

it.each([
  [['/opt/my tools/kts', 'server-start', 'a.properties'], 1],
  [['kts-linux-x64', 'kts.js', 'kafka.Kafka', 'a.properties'], 1],
  [['java', 'kts.js', 'kafka.Kafka', 'a.properties'], 1],
  [['java', 'kafka.Kafka', 'a.properties'], 0],
  [['bun', 'bin/kts.js', 'server-start', 'a.properties'], 1],
  [['java', 'run', '-A', '--unstable-detect-cjs', 'bin/kts.js', 'server-start', 'a.properties'], 1],
  [['deno', 'run', '-A', 'bin/kts.js', 'server-start', 'a.properties'], 1],
  [['kts', 'help', 'server-start'], 0],
])('recognises the single executable, Bun and Deno in %j', (words, count) => {
  expect(ktsNodes([{ pid: 1, words }]).map((node) => node.words)).toEqual(Array(count).fill(['a.properties']));
});
