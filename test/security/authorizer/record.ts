/**
 * Writes expected.txt: what Kafka's StandardAuthorizer decides in the worlds of random-queries.ts, and by which rule.
 *   KTS_TEST_KAFKA_JARS=JARS node test/security/authorizer/record.ts
 */
import { execFileSync } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import path from 'node:path';
import process from 'node:process';
import { type DrawnQuestion, drawWorld, rulesOf, WORLDS, type World } from './random-queries.ts';

function questionLine({ principal, host, operation, resourceType, name }: DrawnQuestion): string {
  return [name === null ? 'any' : 'ask', principal, host, operation, resourceType, name ?? ''].join('\t');
}

function linesOf({ allowIfNoAcl, superUsers, acls, questions }: World): string[] {
  return [
    ['world', allowIfNoAcl, superUsers.join(';')].join('\t'),
    ...acls.map((acl) =>
      [
        ...['acl', acl.resourceType, acl.resourceName, acl.patternType],
        ...[acl.principal, acl.host, acl.operation, acl.permissionType],
      ].join('\t'),
    ),
    ...questions.map(questionLine),
  ];
}

const here = import.meta.dirname;
const worlds = Array.from({ length: WORLDS }, (_, seed) => drawWorld(seed));
const output = execFileSync(
  'java',
  [
    `-Dlog4j2.configurationFile=${path.join(here, 'log4j2.properties')}`,
    '-Dfile.encoding=UTF-8',
    ...['-cp', `${process.env['KTS_TEST_KAFKA_JARS']}/*`, path.join(here, 'Oracle.java')],
  ],
  { input: `${worlds.flatMap(linesOf).join('\n')}\n`, encoding: 'utf8', maxBuffer: 1 << 28 },
);
const responses = output
  .split('world\n')
  .slice(1)
  .map((text) => text.trimEnd().split('\n'));
// The first world is recorded with its full log, and the others with only the deciding rules.
const log = responses[0] ?? [];
const rules = responses.map((lines, seed) => rulesOf(lines, worlds[seed] as World));
writeFileSync(path.join(here, 'expected.txt'), `${[...log, '', ...rules].join('\n')}\n`);
