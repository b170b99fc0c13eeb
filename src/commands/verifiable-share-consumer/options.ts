/** `verifiable-share-consumer`: the options of kafka-verifiable-share-consumer.sh (argparse4j, without subcommands). */
import { SHORT_HELP } from '../../console/options/global-options.ts';
import { flag, tool, value } from '../../console/options/table.ts';

export const verifiableShareConsumerTable = tool({
  name: 'verifiable-share-consumer',
  parser: 'argparse4j',
  summary: 'read as a member of a share group, and print as JSON all that happens',
  word: { name: 'TOPIC', help: 'the same as --topic' },
  strictHelpExit: 1,
  hidden: true,
  options: [
    value('--topic', 'NAME', 'what is read', { required: true }),
    value('--group-id', 'GROUP', 'the share group that reads (default here: a new one)', { required: true }),
    value('--max-messages', 'N', 'until so many are acknowledged; -1: until it is stopped', {
      type: 'int32',
      default: '-1',
    }),
    value('--acknowledgement-mode', 'HOW', 'auto (with the next poll), sync or async', { default: 'auto' }),
    value('--ack-pattern', 'TYPE,…', 'accept, release, reject and renew, in turns', { default: '' }),
    value('--offset-reset-strategy', 'HOW', 'earliest or latest: where the group begins, which it keeps', {
      default: '',
    }),
    flag('--verbose', 'a line for each record too'),
    value('--bootstrap-server', 'HOST:PORT,…', 'the brokers to ask first', { required: true }),
    value('--command-config', 'FILE', 'properties for the consumer'),
    SHORT_HELP,
  ],
  examples: [
    {
      what: 'every third record is delivered once more',
      line: 'kts verifiable-share-consumer jobs --group-id w --acknowledgement-mode sync --ack-pattern accept,accept,release',
    },
  ],
});
