/**
 * Records the responses and records of Apache Kafka's controller in expected-WHAT.txt. WHAT is a release, or `random`
 * for seeded steps. Needs a fresh single controller without a broker, formatted with the cluster id in world.ts. Before
 * 3.9, use controller.quorum.voters instead of --standalone.
 *
 * process.roles=controller, node.id=1, broker.session.timeout.ms=4000, default.replication.factor=1
 *
 * kafka-storage format --release-version RELEASE --standalone --cluster-id Z2m4mKBFQvmNMZ2rQ0aQ3A
 *
 * node test/controller/parity/record.ts WHAT PORT LOG_DIR
 */
import { writeFileSync } from 'node:fs';
import path from 'node:path';
import process from 'node:process';
import { KafkaTarget } from './kafka-target.ts';
import { RANDOM, runRandom } from './random.ts';
import { runScript } from './script.ts';
import { World } from './world.ts';

const [what, port, directory] = process.argv.slice(2);
const target = await KafkaTarget.connect(Number(port), String(directory));
const world = new World(target);
try {
  if (what === RANDOM.name) await runRandom(world, RANDOM.seed, RANDOM.steps);
  else await runScript(world);
} finally {
  target.close();
  writeFileSync(path.join(import.meta.dirname, `expected-${what}.txt`), `${world.lines.join('\n').trim()}\n`);
}
