/**
 * The Apache Kafka version that the recorded facts come from. scripts/kafka-facts.ts records those of another version.
 */
import { readFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import * as foreign from '../../scripts/foreign-programs.ts';
import { KAFKA_VERSION } from '../../src/base/versions.ts';
import { METADATA_VERSIONS, MV } from '../../src/metadata/features.ts';

const read = (path: string) => readFileSync(new URL(path, import.meta.url), 'utf8');

it('matches the version that kts reports, is tested against and formats for: 4.4.0', () => {
  expect(read('../fixtures/kafka-version.txt').trim()).toBe('4.4.0');
  expect(KAFKA_VERSION).toBe('4.4.0');
  expect(foreign.KAFKA_VERSION).toBe(KAFKA_VERSION);
  expect(read('../e2e/conformance/kafka/pom.xml')).toContain(`<kafka.version>${KAFKA_VERSION}</kafka.version>`);
  expect(JSON.parse(read('../fixtures/transcripts/options.json')).kafkaVersion).toBe(KAFKA_VERSION);
  expect(METADATA_VERSIONS.find(({ level }) => level === MV.latest)?.release).toBe('4.4');
});
