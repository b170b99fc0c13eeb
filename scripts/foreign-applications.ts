/**
 * Applications that others build on Kafka's transactions, which the conformance checks run against a broker: a program and
 * the libraries that its pom.xml names, in test/e2e/conformance/applications. Maven brings the libraries into the user's
 * cache, once for each content of the folder.
 */
import { spawnSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import fs from 'node:fs';
import path from 'node:path';
import { cacheDirectory, runs } from './foreign-programs.ts';

const APPLICATIONS = path.resolve(import.meta.dirname, '..', 'test', 'e2e', 'conformance', 'applications');
const TIMEOUT_MS = 900_000;

function succeeds(command: string, args: readonly string[]): boolean {
  return spawnSync(command, args, { stdio: ['ignore', 2, 2], timeout: TIMEOUT_MS }).status === 0;
}

/** The class path of an application, or null where it cannot be had. */
export function fetchApplication(name: string): string | null {
  if (!runs('javac', '-version') || !runs('mvn', '-v')) return null;
  const folder = path.join(APPLICATIONS, name);
  const files = fs.readdirSync(folder).map((file) => path.join(folder, file));
  const hash = createHash('sha256');
  for (const file of files) hash.update(fs.readFileSync(file));
  const home = path.join(cacheDirectory(), `${name}-${hash.digest('hex').slice(0, 8)}`);
  const complete = path.join(home, 'complete');
  const classPath = [home, path.join(home, '*')].join(path.delimiter);
  if (fs.existsSync(complete)) return classPath;
  const goal = ['dependency:copy-dependencies', '-DincludeScope=runtime', `-DoutputDirectory=${home}`];
  const programs = files.filter((file) => file.endsWith('.java'));
  const isThere =
    succeeds('mvn', ['-q', '-B', '-f', path.join(folder, 'pom.xml'), ...goal]) &&
    succeeds('javac', ['-nowarn', '-cp', path.join(home, '*'), '-d', home, ...programs]);
  if (isThere) fs.writeFileSync(complete, '');
  return isThere ? classPath : null;
}

/** Puts the class path of each into the environment of the checks; returns those that are not here. */
export function fetchApplications(names: readonly string[], env: NodeJS.ProcessEnv): string[] {
  return names.filter((name) => {
    const classPath = fetchApplication(name);
    if (classPath !== null) env[`KTS_TEST_${name.toUpperCase()}`] = classPath;
    return classPath === null;
  });
}
