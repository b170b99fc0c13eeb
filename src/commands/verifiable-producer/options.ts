/** `verifiable-producer`: the options of kafka-verifiable-producer.sh (argparse4j, without subcommands). */
import { SHORT_HELP } from '../../console/options/global-options.ts';
import { tool, value } from '../../console/options/table.ts';

const NUMBER = { type: 'int32' } as const;

export const verifiableProducerTable = tool({
  name: 'verifiable-producer',
  parser: 'argparse4j',
  summary: 'send numbers, and print as JSON what became of each',
  word: { name: 'TOPIC', help: 'the same as --topic' },
  strictHelpExit: 1,
  hidden: true,
  options: [
    value('--topic', 'NAME', 'where the numbers go', { required: true }),
    value('--max-messages', 'N', 'how many; -1: until it is stopped', { ...NUMBER, default: '-1' }),
    value('--throughput', 'N', 'about so many a second; -1: as many as possible', { ...NUMBER, default: '-1' }),
    value('--acks', 'N', '0, 1 or -1: which replicas must have a record; -1 means all', { ...NUMBER, default: '-1' }),
    value('--message-create-time', 'MS', 'the time of the first record, in ms since 1970', {
      type: 'int64',
      default: '-1',
    }),
    value('--value-prefix', 'N', 'a number and a dot in front of each value', NUMBER),
    value('--repeating-keys', 'N', 'keys from 0 up to below this, again and again', NUMBER),
    value('--bootstrap-server', 'HOST:PORT,…', 'the brokers to ask first'),
    value('--command-config', 'FILE', 'properties for the producer'),
    value('--producer.config', 'FILE', 'the old name', { replacedBy: '--command-config' }),
    SHORT_HELP,
  ],
  examples: [
    { what: 'a hundred a second, until Ctrl-C', line: 'kts verifiable-producer orders --throughput 100' },
    {
      what: 'the numbers that did not arrive',
      line: 'kts verifiable-producer orders --max-messages 1000 | grep _error',
    },
  ],
});
