/** `broker-api-versions`: the options of kafka-broker-api-versions.sh. */
import { BOOTSTRAP, COMMAND_CONFIG, HELP, OUTPUT, tool, VERSION } from '../../console/options/table.ts';

export const brokerApiVersionsTable = tool({
  name: 'broker-api-versions',
  parser: 'joptsimple',
  summary: 'tell which requests each broker takes, and in which versions',
  options: [BOOTSTRAP, COMMAND_CONFIG, OUTPUT, HELP, VERSION],
  examples: [{ what: 'is the broker up, and how new is it', line: 'kts broker-api-versions' }],
});
