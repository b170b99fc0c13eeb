/**
 * Builds the transactional applications in test/e2e/conformance/applications. Maven downloads the libraries of each
 * pom.xml into the user's cache, once per version of the folder.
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

/** Returns the class path of an application, or null if it is unavailable. */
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

/** Adds each application's class path to the environment, and returns the unavailable ones. */
export function fetchApplications(names: readonly string[], env: NodeJS.ProcessEnv): string[] {
  return names.filter((name) => {
    const classPath = fetchApplication(name);
    if (classPath !== null) env[`KTS_TEST_${name.toUpperCase()}`] = classPath;
    return classPath === null;
  });
}
