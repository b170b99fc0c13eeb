/** Checks that each key marked as effective is read somewhere, by its own name or through its topic key. */
import { globSync, readFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { BROKER_KEYS } from '../../src/config/keys/broker-keys.ts';
import { TOPIC_KEYS, TOPIC_SYNONYMS } from '../../src/config/keys/topic-keys.ts';

const ROOT = new URL('../../src/', import.meta.url);

/** Tables that list or describe every key. */
const TABLES = ['keys.ts', 'config-report.ts', 'config-rules.ts', 'config-layers.ts', 'describe-configs.ts'];

const sources = globSync('**/*.ts', { cwd: ROOT })
  .filter((path) => !(path.startsWith('config/') && TABLES.some((table) => path.endsWith(table))))
  .map((path) => readFileSync(new URL(path, ROOT), 'utf8'))
  .join('\n');

/** Keys that all group types share are read through one template string. */
const ofEachKind = (name: string): string => name.replace(/^group\.(consumer|share|streams)\./, `group.\${kind}.`);

const isNamed = (name: string): boolean => sources.includes(`'${name}'`) || sources.includes(`\`${ofEachKind(name)}\``);

describe('keys marked as effective', () => {
  it('are read by the source code', () => {
    const throughTopics = new Set(
      [...TOPIC_SYNONYMS].flatMap(([topic, synonyms]) => (isNamed(topic) ? synonyms.map(({ name }) => name) : [])),
    );
    const claims = [...BROKER_KEYS.values(), ...TOPIC_KEYS.values()].filter((row) => row.effect);
    const empty = claims.map(({ name }) => name).filter((name) => !isNamed(name) && !throughTopics.has(name));
    expect(empty).toEqual([]);
  });

  it('include every key that the source code reads', () => {
    const read = new Set(Array.from(sources.matchAll(/\b(?:config|this)\['([a-z.]+)'\]/g), (match) => match[1]));
    const silent = [...BROKER_KEYS.values()].filter((row) => !row.effect && read.has(row.name)).map(({ name }) => name);
    expect(read.size).toBeGreaterThan(0);
    expect(silent, 'their rows in src/config/keys/broker-keys.ts lack effect: true').toEqual([]);
  });
});
