/** Checks package.json and the lock file. scripts/check-package.mjs tests the tarball itself. */
import fs from 'node:fs';
import path from 'node:path';
import { describe, expect, it } from 'vitest';

const ROOT = path.resolve(import.meta.dirname, '../../..');
const read = (name: string) => fs.readFileSync(path.join(ROOT, name), 'utf8');

interface Manifest {
  readonly name: string;
  readonly version: string;
  readonly exports: Readonly<Record<string, unknown>>;
  readonly dependencies: Readonly<Record<string, string>>;
  readonly optionalDependencies: Readonly<Record<string, string>>;
  readonly peerDependencies: Readonly<Record<string, string>>;
  readonly devDependencies: Readonly<Record<string, string>>;
}

const manifest = JSON.parse(read('package.json')) as Manifest;
const siteDependencies = (JSON.parse(read('site/package.json')) as Manifest).devDependencies;
const lock = JSON.parse(read('package-lock.json')) as {
  readonly version: string;
  readonly packages: Readonly<Record<string, { readonly resolved?: string; readonly link?: boolean }>>;
};

describe('the manifest', () => {
  it('has exactly nine exports', () => {
    expect(Object.keys(manifest.exports)).toEqual([
      '.',
      './client',
      './broker',
      './kafkajs',
      './schemas',
      './plugin',
      './connect',
      './testing',
      './package.json',
    ]);
  });

  it('has declarations for modules, and for programs in CommonJS', () => {
    const doors = Object.entries(manifest.exports).filter(([name]) => name !== './package.json');
    const types = ([name]: readonly [string, unknown]) => `./dist/types/entry/${name.slice(2) || 'index'}`;
    expect(doors.map(([, door]) => (door as { types: unknown }).types)).toEqual(
      doors.map((door) => ({ require: `${types(door)}.d.cts`, default: `${types(door)}.d.ts` })),
    );
  });

  it('pins exact versions', () => {
    const all = { ...manifest.dependencies, ...manifest.optionalDependencies, ...manifest.devDependencies };
    expect(Object.entries(all).filter(([, version]) => !/^\d+\.\d+\.\d+(?:-build\d+)?$/.test(version))).toEqual([]);
  });

  it('gives the reason for each dependency in internals/dependencies.md', () => {
    const reasons = read('internals/dependencies.md');
    const { dependencies, optionalDependencies, peerDependencies, devDependencies } = manifest;
    const names = [dependencies, optionalDependencies, peerDependencies, devDependencies, siteDependencies].flatMap(
      Object.keys,
    );
    expect(names.filter((name) => !reasons.includes(`| ${name} |`))).toEqual([]);
    const listed = [...reasons.matchAll(/^\| (\S+) \| /gm)]
      .map((match) => match[1])
      .filter((name) => name !== 'Package' && name !== 'Code');
    expect(listed.filter((name) => !names.includes(name as string))).toEqual([]);
  });
});

describe('the lock file', () => {
  it('belongs to this version, and names no registry', () => {
    expect(lock.version).toBe(manifest.version);
    expect(Object.values(lock.packages).filter((entry) => entry.resolved !== undefined)).toEqual([]);
  });

  it('of the site names no registry either', () => {
    expect(read('site/package-lock.json')).not.toContain('"resolved"');
  });
});
