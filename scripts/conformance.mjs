// Runs the conformance tests with kcat, Apache Kafka's tools and other client libraries. Missing programs are installed
// if possible (kcat with apt, the rest into the user's cache), and otherwise reported as left out.
//
//  node scripts/conformance.mjs [vitest arguments]
//   node scripts/conformance.mjs --fetch
import { spawnSync } from 'node:child_process';
import path from 'node:path';
import process from 'node:process';
import { fileURLToPath } from 'node:url';
import { fetchApplications } from './foreign-applications.ts';
import { fetchClients } from './foreign-clients.ts';
import {
  AIVEN_KAFKA_VERSION,
  FORMER_KAFKAS,
  fetchAivenPlugin,
  fetchAvro,
  fetchConnect,
  fetchConnectPlugin,
  fetchKafka,
  fetchMirrorMaker,
  fetchPytestPython,
  fetchSchemaPython,
  fetchSeaweed,
  installKcat,
  installPostgres,
} from './foreign-programs.ts';

const root = path.dirname(path.dirname(fileURLToPath(import.meta.url)));
const leftOut = [];

const env = { ...process.env };
if (installKcat()) env.KTS_TEST_KCAT = '1';
else leftOut.push('kcat: not on this machine and apt could not install it');
const jars = fetchKafka();
if (jars !== null) env.KTS_TEST_KAFKA_JARS = jars;
else leftOut.push("Kafka's own tools: they need java, and mvn once for the jars");
// Install a program only if the selected tests can need it.
const files = process.argv.slice(2).filter((word) => !word.startsWith('-'));
const mayRun = (name) => files.length === 0 || files.some((file) => file.includes(name));
// Fetch the jars here, because Maven's repository does not support two test files doing so at once.
if (mayRun('formatted') || mayRun('old-brokers')) for (const version of FORMER_KAFKAS) fetchKafka(version);
if (mayRun('mirror-maker') && jars !== null) fetchMirrorMaker();
if (mayRun('tiered') && jars !== null && fetchKafka(AIVEN_KAFKA_VERSION) !== null) fetchAivenPlugin();
if (mayRun('connect')) {
  if (!installPostgres()) leftOut.push('PostgreSQL: not on this machine and apt could not install it');
  if (jars !== null) {
    fetchConnect();
    for (const plugin of ['debezium', 'jdbc']) fetchConnectPlugin(plugin);
  }
}
if (mayRun('clients')) {
  const found = fetchClients();
  env.KTS_TEST_CLIENTS = JSON.stringify(found.clients);
  leftOut.push(...found.leftOut);
}
if (mayRun('avro')) {
  const avro = fetchAvro();
  if (avro !== null) env.KTS_TEST_AVRO_JARS = avro;
  else leftOut.push('Apache Avro: it needs a JDK, and mvn once for the jars');
}
if (mayRun('protobuf') || mayRun('json-schema') || mayRun('connect-registry')) {
  const python = fetchSchemaPython();
  if (python !== null) env.KTS_TEST_SCHEMA_PYTHON = python;
  else leftOut.push("Google's protobuf and jsonschema: they need python3 with venv, and pip once");
}
if (mayRun('test-cluster')) {
  const python = fetchPytestPython();
  if (python !== null) env.KTS_TEST_PYTEST_PYTHON = python;
  else leftOut.push('the pytest fixtures: they need python3 with venv, and pip once');
}
if (mayRun('s3') || mayRun('tiered')) {
  const weed = fetchSeaweed();
  if (weed !== null) env.KTS_TEST_WEED = weed;
  else leftOut.push('SeaweedFS: it needs weed on the PATH, or micromamba once');
}
// These run only when they are named, because their libraries are large.
const HEAVY_APPLICATIONS = ['flink', 'spring'];
const wanted = ['streams', ...HEAVY_APPLICATIONS].filter((name) => {
  return files.some((file) => file.includes(name)) || (files.length === 0 && !HEAVY_APPLICATIONS.includes(name));
});
for (const name of fetchApplications(wanted, env)) leftOut.push(`${name}: it needs a JDK, and mvn once for the jars`);

if (process.argv.includes('--fetch')) process.exit();

const vitest = path.join(root, 'node_modules', 'vitest', 'vitest.mjs');
const args = [vitest, 'run', '--config', 'vitest.conformance.config.ts', ...process.argv.slice(2)];
const result = spawnSync(process.execPath, args, { cwd: root, stdio: 'inherit', env });
for (const line of leftOut) console.log(`left out: ${line}`);
process.exitCode = result.status ?? 1;
