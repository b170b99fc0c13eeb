/**
 * Records the results of Kafka's assignors for the groups of drawn-groups.ts in assignors.txt. Needs Java and a
 * directory with Kafka's jars:
 *
 * node test/coordinator/group/consumer/parity/record-assignors.ts DIRECTORY
 */
import { spawnSync } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import path from 'node:path';
import process from 'node:process';
import { digest, drawGroup, GROUP_COUNT, textOf } from './random-groups.ts';

const groups = Array.from({ length: GROUP_COUNT }, (_, index) => textOf(drawGroup(index)));
const program = path.join(import.meta.dirname, 'Assignors.java');
const { stdout, stderr } = spawnSync('java', ['-cp', `${process.argv[2]}/*`, program], {
  input: `${groups.join('\n')}\n`,
  encoding: 'utf8',
  maxBuffer: 2 ** 28,
});
const responses = stdout.trimEnd().split('\n');
if (responses.length !== GROUP_COUNT) throw new Error(stderr);
const digests = responses.map(digest).join('');
writeFileSync(path.join(import.meta.dirname, 'assignors.txt'), digests.replaceAll(/.{120}/g, '$&\n'));
