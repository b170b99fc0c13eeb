/** `npm run simulate`: see internals/testing.md. */
import { main } from '../test/simulation/command.ts';
import { SeedRunner } from '../test/simulation/seed-runner.ts';

await using runner = new SeedRunner();
process.exitCode = await main(process.argv.slice(2), runner);
