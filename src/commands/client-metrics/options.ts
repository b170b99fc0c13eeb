/** `client-metrics`: the options of kafka-client-metrics.sh. */
import {
  BOOTSTRAP,
  COMMAND_CONFIG,
  DRY_RUN,
  flag,
  HELP,
  type OptionRow,
  OUTPUT,
  tool,
  VERSION,
  value,
  WATCH,
} from '../../console/options/table.ts';

const list = (name: string, metavar: string, help: string): OptionRow => value(name, metavar, help, { many: true });

export const clientMetricsTable = tool({
  name: 'client-metrics',
  parser: 'joptsimple',
  summary: 'say which clients shall send their metrics to the brokers, and which metrics',
  word: { name: 'NAME', help: 'the same as --name; with --clients the id of a client' },
  options: [
    flag('--list', 'print the names of the subscriptions'),
    flag('--describe', 'show what they subscribe to'),
    flag('--clients', 'show what clients have sent, or with NAME all metrics of a client', { ktsOnly: true }),
    flag('--alter', 'make a subscription, or change it'),
    flag('--delete', 'delete a subscription'),
    value('--name', 'NAME', 'the subscription'),
    flag('--generate-name', 'make a name up, with --alter'),
    list('--metrics', 'PREFIX,…', 'the metrics whose names begin so; an empty word means none'),
    value('--interval', 'MS', 'how often clients send them; an empty word means the default'),
    list('--match', 'KEY=REGEX,…', 'the clients, as client_id=billing.*; an empty word means all'),
    DRY_RUN,
    OUTPUT,
    WATCH,
    BOOTSTRAP,
    COMMAND_CONFIG,
    HELP,
    VERSION,
  ],
  examples: [
    {
      what: 'what the producers of billing do, every ten seconds',
      line: 'kts client-metrics --alter billing --metrics org.apache.kafka.producer. --interval 10000 --match client_id=billing.*',
    },
    { what: 'which client is slow, and where, again and again', line: 'kts client-metrics --clients --watch' },
    { what: 'all subscriptions', line: 'kts client-metrics --describe' },
  ],
});
