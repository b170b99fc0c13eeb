/**
 * Runs random games against the kts group coordinator and Kafka's classes. Prints each game's first difference with a
 * minimal list of steps. Needs Java and a directory with Kafka's jars:
 *
 * node test/coordinator/group/games/compare.ts DIRECTORY [FIRST_GAME [COUNT]]
 */
import process from 'node:process';
import { differenceOf } from './differences.ts';
import { KafkaCoordinator } from './kafka-coordinator.ts';

const [jars = '', first = '0', count = '1000'] = process.argv.slice(2);
const kafka = new KafkaCoordinator(jars);
const known = new Set<string>();
let different = 0;
for (let game = Number(first); game < Number(first) + Number(count); game++) {
  const difference = await differenceOf(kafka, game, known);
  if (difference === null) continue;
  different++;
  console.log(`== game ${game}\n${difference}\n`);
}
await kafka.close();
console.log(`${count} games, ${different} of them different`);
process.exitCode = different === 0 ? 0 : 1;
