/** Installs the Testcontainers libraries into the user's cache. */
import fs from 'node:fs';
import { cached } from '../../../scripts/release/npm-packages.ts';
import { installed, need, output, works } from '../platforms/programs.ts';

export type Language = keyof typeof LIBRARIES;

const pom = (version: string) => `<project><modelVersion>4.0.0</modelVersion>
<groupId>kts</groupId><artifactId>check</artifactId><version>1</version>
<dependencies><dependency>
<groupId>org.testcontainers</groupId><artifactId>testcontainers-kafka</artifactId><version>${version}</version>
</dependency></dependencies></project>`;

const LIBRARIES = {
  java: {
    version: '2.0.5',
    install(cwd: string, version: string) {
      need(works('mvn', '--version') && works('javac', '--version'), 'a JDK and Maven');
      fs.writeFileSync(`${cwd}/pom.xml`, pom(version));
      output('mvn', ['--batch-mode', 'dependency:copy-dependencies', '-DoutputDirectory=.'], { cwd });
    },
  },
  python: {
    version: '4.15.0',
    install(cwd: string, version: string) {
      need(works('python3', '-m', 'pip', '--version'), 'Python with pip');
      output('python3', ['-m', 'pip', 'install', '--target', cwd, `testcontainers==${version}`]);
    },
  },
  js: {
    version: '12.2.0',
    install(cwd: string, version: string) {
      output('npm', ['install', '--prefix', cwd, '--ignore-scripts', '--no-audit', `@testcontainers/kafka@${version}`]);
    },
  },
};

/** Returns the directory of each library that is installed or can be, and reports the others. */
export function installLibraries(): Partial<Record<Language, string>> {
  const directories = Object.entries(LIBRARIES).flatMap(([language, { version, install }]) => {
    const name = `testcontainers-${language}@${version}`;
    try {
      return [[language, installed(name, () => cached(name, (cwd) => install(cwd, version)))]];
    } catch (error) {
      console.log(`left out: ${name}, because ${(error as Error).message}`);
      return [];
    }
  });
  return Object.fromEntries(directories);
}
