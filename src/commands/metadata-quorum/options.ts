/** `metadata-quorum`: the options of kafka-metadata-quorum.sh. */
import { IN_FRONT, ONE_BOOTSTRAP, SHORT_HELP, withConnection } from '../../console/options/global-options.ts';
import { DRY_RUN, flag, OUTPUT, tool, value, WATCH } from '../../console/options/table.ts';

export const metadataQuorumTable = tool({
  name: 'metadata-quorum',
  parser: 'argparse4j',
  summary: 'show the quorum of controllers, and change who belongs to it',
  options: IN_FRONT,
  exclusive: [{ ...ONE_BOOTSTRAP, oneRequired: true }],
  subcommands: [
    withConnection({
      name: 'describe',
      summary: 'tell who leads, and how far the others have followed',
      options: [
        SHORT_HELP,
        flag('--status', 'the quorum as a whole (default mode: the default)'),
        flag('--replication', 'each controller and each broker that follows'),
        flag('--human-readable', 'times as they are ago, with --replication'),
        OUTPUT,
        WATCH,
      ],
    }),
    withConnection({
      name: 'add-controller',
      summary: 'let a controller vote; --command-config names its server.properties',
      options: [SHORT_HELP, { ...DRY_RUN, ktsOnly: false }],
    }),
    withConnection({
      name: 'remove-controller',
      summary: 'take the vote from a controller',
      options: [
        SHORT_HELP,
        value('--controller-id', 'ID', 'the controller', { short: '-i', type: 'int32', required: true }),
        value('--controller-directory-id', 'ID', 'that of its directory: describe --replication shows it', {
          short: '-d',
          required: true,
        }),
        { ...DRY_RUN, ktsOnly: false },
        flag('--unregister', 'and take it off the list of controllers'),
      ],
    }),
  ],
  examples: [
    { what: 'who leads', line: 'kts metadata-quorum describe' },
    { what: 'who is behind', line: 'kts metadata-quorum describe --replication --human-readable' },
  ],
});
