/** The options of `kts storage`, which follow the subcommands of kafka-storage.sh (argparse4j). */
import { DRY_RUN, flag, OUTPUT, SHORT_HELP, tool, value } from '../../cli/options/table.ts';

const CONFIG = value('--config', 'FILE', "the node's server.properties", { short: '-c', required: true, type: 'file' });
const RELEASE = value('--release-version', 'VERSION', 'use the feature levels of this release', { short: '-r' });

export const storageTable = tool({
  name: 'storage',
  parser: 'argparse4j',
  group: 'Core commands',
  summary: "format and inspect a node's log directories",
  javaClasses: ['kafka.tools.StorageTool'],
  options: [SHORT_HELP],
  subcommands: [
    {
      name: 'info',
      summary: 'show the cluster id and node id of the log directories',
      options: [SHORT_HELP, CONFIG, OUTPUT],
      exclusive: [],
    },
    {
      name: 'format',
      summary: 'format the log directories for a node',
      options: [
        SHORT_HELP,
        CONFIG,
        value('--cluster-id', 'ID', 'the id of the cluster', { short: '-t', required: true }),
        value('--add-scram', 'SPEC', 'an initial SCRAM credential; may be repeated', { short: '-S', many: true }),
        flag('--ignore-formatted', 'skip directories that are already formatted', { short: '-g' }),
        RELEASE,
        value('--feature', 'NAME=LEVEL', 'override the level of a feature; may be repeated', {
          short: '-f',
          many: true,
        }),
        flag('--standalone', 'create a quorum with this controller as the only voter', { short: '-s' }),
        flag('--no-initial-controllers', 'format a controller that will join an existing quorum', { short: '-N' }),
        value('--initial-controllers', 'LIST', 'the initial voters: ID@HOST:PORT:DIRECTORY-ID,…', { short: '-I' }),
        DRY_RUN,
      ],
      exclusive: [
        { options: ['--standalone', '--no-initial-controllers', '--initial-controllers'], oneRequired: false },
      ],
    },
    {
      name: 'version-mapping',
      summary: 'print the feature levels of a release',
      options: [SHORT_HELP, RELEASE, OUTPUT],
      exclusive: [],
    },
    {
      name: 'feature-dependencies',
      summary: 'print the dependencies of a feature level',
      options: [
        SHORT_HELP,
        value('--feature', 'NAME=LEVEL', 'the feature; may be repeated', { short: '-f', required: true, many: true }),
        OUTPUT,
      ],
      exclusive: [],
    },
    { name: 'random-uuid', summary: 'print a new cluster id', options: [SHORT_HELP, OUTPUT], exclusive: [] },
  ],
  examples: [
    { what: 'generate a cluster id', line: 'kts storage random-uuid' },
    { what: 'format a single-node cluster', line: 'kts storage format --standalone -t ID -c server.properties' },
    { what: 'inspect the log directories', line: 'kts storage info -c server.properties' },
  ],
});
