/** The options of `kts lab`. */
import { flag, HELP, tool, VERSION, value } from '../../cli/options/table.ts';

export const labTable: ReturnType<typeof tool> = tool({
  name: 'lab',
  parser: 'joptsimple',
  group: 'Tests and benchmarks',
  summary: 'learn Kafka by watching the inside of a cluster',
  options: [
    value('--port', 'PORT', 'the port of the first broker (default: 9092 if it is free, or else a free port)', {
      type: 'int32',
    }),
    value('--ui-port', 'PORT', 'the port of the page (default: a free port)', { type: 'int32' }),
    flag('--no-open', "print the page's address without opening a browser"),
    HELP,
    VERSION,
  ],
  examples: [
    { what: 'start the lab and open its page', line: 'kts lab' },
    { what: 'use fixed ports, and open the page yourself', line: 'kts lab --port 19092 --ui-port 8090 --no-open' },
  ],
});
