/**
 * Runs random scenarios against the kts group coordinator and Kafka's classes. Prints each scenario's first difference with a
 * minimal list of steps. Needs Java and a directory with Kafka's jars:
 *
 * node test/coordinator/group/scenarios/compare.ts DIRECTORY [FIRST_SCENARIO [COUNT]]
 */
import process from 'node:process';
import { differenceOf } from './differences.ts';
import { KafkaCoordinator } from './kafka-coordinator.ts';

const [jars = '', first = '0', count = '1000'] = process.argv.slice(2);
const kafka = new KafkaCoordinator(jars);
const known = new Set<string>();
let different = 0;
for (let scenario = Number(first); scenario < Number(first) + Number(count); scenario++) {
  const difference = await differenceOf(kafka, scenario, known);
  if (difference === null) continue;
  different++;
  console.log(`== scenario ${scenario}\n${difference}\n`);
}
await kafka.close();
console.log(`${count} scenarios, ${different} of them different`);
process.exitCode = different === 0 ? 0 : 1;
