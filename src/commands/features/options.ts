/** `features`: the options of kafka-features.sh. */
import { IN_FRONT, ONE_BOOTSTRAP, SHORT_HELP, withConnection } from '../../console/options/global-options.ts';
import { DRY_RUN, flag, OUTPUT, tool, value } from '../../console/options/table.ts';

const FEATURE = value('--feature', 'NAME=LEVEL', 'a feature and its level; may be repeated', { many: true });
const METADATA = value('--metadata', 'VERSION', 'the level of metadata.version, as 4.3-IV0', { deprecated: true });
const RELEASE = value('--release-version', 'VERSION', 'every feature as that release of Kafka has it, as 4.3');
const REHEARSE = { ...DRY_RUN, ktsOnly: false };
const UNSAFE = flag('--unsafe', 'even where metadata is lost');

export const featuresTable = tool({
  name: 'features',
  parser: 'argparse4j',
  summary: 'show and change the features that the cluster has in use',
  options: IN_FRONT,
  exclusive: [ONE_BOOTSTRAP],
  subcommands: [
    withConnection({
      name: 'describe',
      summary: 'list the features, what is supported and what is in use',
      options: [SHORT_HELP, value('--node-id', 'ID', 'as this node tells', { type: 'int32' }), OUTPUT],
    }),
    withConnection({
      name: 'upgrade',
      summary: 'raise levels, behind an upgrade of all nodes',
      options: [SHORT_HELP, METADATA, RELEASE, FEATURE, REHEARSE],
    }),
    withConnection({
      name: 'downgrade',
      summary: 'lower levels',
      options: [SHORT_HELP, METADATA, RELEASE, FEATURE, UNSAFE, REHEARSE],
    }),
    withConnection({
      name: 'disable',
      summary: 'take features out of use',
      options: [SHORT_HELP, { ...FEATURE, metavar: 'NAME', help: 'a feature; may be repeated' }, UNSAFE, REHEARSE],
    }),
    {
      name: 'version-mapping',
      summary: 'print the levels that a release of Kafka begins with',
      options: [SHORT_HELP, RELEASE, OUTPUT],
      exclusive: [],
    },
    {
      name: 'feature-dependencies',
      summary: 'print what a level of a feature needs',
      options: [SHORT_HELP, { ...FEATURE, required: true }, OUTPUT],
      exclusive: [],
    },
  ],
  examples: [
    { what: 'what is in use', line: 'kts features describe' },
    { what: 'behind an upgrade of all nodes', line: 'kts features upgrade --release-version 4.3' },
  ],
});
