/** The English wording for connectors, mirrors and backups. */

import { counted, countText } from '../../../base/plural.ts';
import { shellQuoted } from '../../../base/shell-words.ts';
import type { AreaText } from '../area-text.ts';
import { someOf } from '../phrases.ts';
import type { BackupFault, ServiceArea } from './causes.ts';

const IDLE = {
  'no-tasks': 'has no tasks',
  pending: 'has tasks that are not running',
  paused: 'is paused',
  stopped: 'is stopped',
};
const FAULTS: Readonly<Record<BackupFault, string>> = {
  unreadable: 'cannot be read',
  corrupt: 'cannot be restored',
  incomplete: 'is incomplete',
  'other-cluster': 'is of another cluster',
};

const detailOf = ({ detail }: { detail: string | null }) => (detail === null ? [] : [`Detail: ${detail}`]);

export const SERVICE_TEXT: AreaText<ServiceArea> = {
  causes: {
    'connect-down': ({ url, count, connectors }) => [
      url === null ? 'no Kafka Connect worker is running' : `the Kafka Connect worker at ${url} does not respond`,
      ...(count > 0 ? [`${counted(count, 'connector')} cannot run: ${someOf(connectors, count)}.`] : []),
    ],
    'connect-storage-shared': ({ connector, groups }, say) => [
      'several Connect clusters share their storage topics',
      `The groups ${groups.join(', ')} each run connector ${connector}, so ${say.record}s can be duplicated.`,
    ],
    'connector-failed': ({ connector, tasks, taskCount }) => [
      `connector ${connector} has failed`,
      `${tasks.length > 0 ? `${tasks.length} of ${counted(taskCount, 'task')}` : 'The connector'} stopped with an error, and will not restart automatically.`,
    ],
    'connector-idle': ({ connector, state }) => [`connector ${connector} ${IDLE[state]}`],
    'mirror-stalled': ({ mirror, silentForMs, isStopped }, say) => [
      isStopped
        ? `mirror ${mirror} was stopped ${say.span(silentForMs)} ago, without a cutover`
        : `mirror ${mirror} has not reported for ${say.span(silentForMs)}`,
      `The source's new ${say.record}s do not reach this cluster.`,
    ],
    'heartbeats-missing': ({ topic, silentForMs }, say) => [
      `MirrorMaker's newest heartbeat in ${topic} is ${say.span(silentForMs)} old`,
    ],
    'mirror-incomplete': (one, say) => [
      `mirror ${one.mirror} ${one.hasLost ? `has missed ${say.record}s` : 'cannot copy everything'}, and reports ${counted(one.problems, 'problem')}`,
      ...detailOf(one),
    ],
    'mirror-behind': (one, say) => [
      `mirror ${one.mirror} is falling behind`,
      `Its lag has grown from ${countText(one.earlierLag)} to ${countText(one.lag)} in ${say.span(one.observedMs)}.`,
    ],
    'backup-unusable': (one) => [`the newest backup in '${one.location}' ${FAULTS[one.fault]}`, ...detailOf(one)],
    'backup-overdue': (one, say) => [
      `the newest backup in '${one.location}' is ${say.span(one.ageMs)} old`,
      `The next backup was expected within ${say.span(one.maxAgeMs)}.`,
    ],
  },
  possibleCauses: {},
  advice: {
    'separate-storage':
      "Compare the workers' config.storage.topic, offset.storage.topic and status.storage.topic. If all three are the same, give the workers one group.id. Otherwise give each group.id its own topics. Keep the existing ones for the group that should run the connectors: new topics have no connectors or source offsets",
    'start-workers': 'Start the workers, or check their logs and their network',
    'restart-connector': ({ connector }) =>
      `Read the error with kts connectors describe ${shellQuoted(connector)}, fix its cause, and run kts connectors restart ${shellQuoted(connector)} --failed`,
    'check-connector': "Check the workers' logs, and that the connector's config matches a table, file or topic",
    'start-mirror': "Check the mirror's process and its log. After a restart, the mirror continues where it stopped",
    'check-mirror': ({ mirror }) =>
      `See the lags and problems with kts mirror status --name ${shellQuoted(mirror)}, and check the network and quotas of both clusters`,
    'check-mirror-maker': 'Check that MirrorMaker runs, reaches its source and keeps up',
    'check-backups': 'Check the location, and the output of the job that runs kts backup create',
  },
  checks: {
    connectors: 'connectors',
    'source-progress': 'progress of source connectors',
    mirrors: 'mirrors',
    backups: 'backups',
  },
};
