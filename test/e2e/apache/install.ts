/** Downloads Apache Kafka's test jars and compiles the adapter, once, into the user's cache. */
import { spawnSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import fs from 'node:fs';
import path from 'node:path';
import { fetchJars, installed, KAFKA_VERSION, runs } from '../../../scripts/foreign-programs.ts';

/** The last release whose published jars have most of the producer and consumer tests. */
const OLDER_VERSION = '4.0.2';
export const ADAPTER = path.join(import.meta.dirname, 'adapter');

function runOrThrow(command: string, args: readonly string[]): void {
  const { status } = spawnSync(command, args, { stdio: ['ignore', 2, 2] });
  if (status !== 0) throw new Error(`could not build the adapter: ${command} exited with code ${status}`);
}

/** Returns the class path of the tests, or null without a JDK or Maven. Throws if Maven cannot fetch the jars. */
export function installTests(): string | null {
  if (!runs('javac', '-version')) return null;
  const jars = fetchJars('kafka-tests', KAFKA_VERSION, path.join(import.meta.dirname, 'pom.xml'));
  const older = fetchJars('kafka-tests', OLDER_VERSION, path.join(import.meta.dirname, 'older', 'pom.xml'));
  if (jars === null || older === null) {
    if (runs('mvn', '-version')) throw new Error("Maven could not fetch Apache Kafka's test jars");
    return null;
  }
  const libraries = path.join(jars, '*');
  const olderJar = path.join(older, `kafka_2.13-${OLDER_VERSION}-test.jar`);
  const sources = fs.globSync('*.java', { cwd: ADAPTER }).map((name) => path.join(ADAPTER, name));
  const hash = createHash('sha256').update(libraries).update(olderJar);
  for (const file of sources.sort()) hash.update(fs.readFileSync(file));
  const classes = installed(`kafka-tests-adapter-${hash.digest('hex').slice(0, 8)}`, (home) => {
    const quickStart = '-XX:TieredStopAtLevel=1';
    runOrThrow('javac', [`-J${quickStart}`, '-proc:none', '-nowarn', '-cp', libraries, '-d', home, ...sources]);
    runOrThrow('java', [quickStart, '-cp', [libraries, home].join(path.delimiter), 'adapter.Patch', home, olderJar]);
    return true;
  });
  // The patched classes must shadow those in the jars.
  return [classes, libraries].join(path.delimiter);
}
