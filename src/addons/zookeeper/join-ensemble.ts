/**
 * Makes a container a broker of the controllers that run in place of its ZooKeeper service. The choice between joining
 * them and running a controller in the node is made at the first start, and then follows from the data directory.
 */
import { addressText } from '../../base/address-text.ts';
import { EXIT, KtsError } from '../../base/kts-error.ts';
import type { CommandContext } from '../../cli/command.ts';
import type { Properties } from '../../config/config-values.ts';
import { splitList } from '../../config/listeners.ts';
import type { ScramUser } from '../../config/sources/bitnami-environment.ts';
import { overDefaults } from '../../config/sources/container-defaults.ts';
import type { ContainerConfig } from '../../config/sources/container-environment.ts';
import { isEphemeral } from '../../runtime/files/mount-points.ts';
import { embeddedProperties } from '../../server/embedded-default.ts';
import { joinAddresses, parseZookeeperConnect } from './addresses.ts';
import { checkAccessSettings } from './config/access-settings.ts';
import { brokerFromZookeeper, givenId, hasIdOfLaterBroker } from './config/broker-properties.ts';
import { isSecured, securesZookeeper } from './config/container.ts';
import { CONNECT } from './config/copied-properties.ts';
import { controllerTimeout, type EnsembleView } from './ensemble-view.ts';
import { connectionTimeoutMs, findEnsembleService, generateBrokerId } from './find-ensemble.ts';
import { checkSameCluster, storedIdentity, wasItsOwnController } from './log-directories.ts';

const RESTART_WAIT_MS = 5_000;
const SCRAM_ITERATIONS = 4096;

interface OwnCluster {
  /** Explains why the node runs its own controller. */
  readonly note: string;
  readonly storedId: number | undefined;
}

/** Returns the broker's configuration, unless the node must run its own controller. */
export async function joinEnsemble(
  context: CommandContext,
  container: ContainerConfig,
  { dataDirectory, overrides }: { readonly dataDirectory: string; readonly overrides: Properties },
): Promise<ContainerConfig | OwnCluster> {
  const { runtime, env } = context;
  const given = new Map([...container.properties, ...overrides]);
  const { servers, chroot } = parseZookeeperConnect(given.get(CONNECT) ?? '');
  const where = joinAddresses(servers);
  const logDirs = splitList(dataDirectory);
  const directories = { logDirs, metadataLogDir: given.get('metadata.log.dir') ?? logDirs[0] ?? '' };
  const stored = storedIdentity(directories, runtime.files);
  const peerSetting = settingForPeers(given);
  const alone = (reason: string, remedy: string, exitCode: number = EXIT.failed): OwnCluster => {
    // Formatting the directory now would separate this broker from the others for good.
    if (stored === null && peerSetting !== undefined) {
      throw new KtsError(reason, { hint: `${remedy}; if this is the only broker, set ${peerSetting} to 1`, exitCode });
    }
    return {
      note: `this node is a cluster of its own, because ${reason}; to join several brokers, ${remedy} and start with an empty ${dataDirectory}`,
      storedId: stored?.nodeId,
    };
  };
  const obstacle = securityObstacle(given, env, where);
  const notes = [...container.notes];
  let view: EnsembleView | null;
  if (stored === null) {
    if (obstacle !== undefined) return alone(obstacle.reason, obstacle.remedy);
    const mayBeRemoved = peerSetting === undefined && !given.has('zookeeper.connection.timeout.ms');
    const found = await findEnsembleService(servers, { timeoutMs: connectionTimeoutMs(given), mayBeRemoved }, runtime);
    if (found === 'zookeeper') return alone(`${where} is not a kts controller`, 'give that service the kts image too');
    // The server may be a busy controller, from which a cluster of its own would separate this broker for good.
    if (found === 'silent') throw controllerTimeout(servers, connectionTimeoutMs(given));
    if (found === 'absent') {
      const reason = `no controller responds at ${where}`;
      const hint = env['ZOOKEEPER_CLIENT_PORT']
        ? 'run the kts image there; if that service has the variables of both ZooKeeper and the broker, give it the command zookeeper-server-start'
        : 'run the kts image there with ZOOKEEPER_CLIENT_PORT set';
      return alone(reason, hint, EXIT.unreachable);
    }
    view = found;
    // Recreating the containers would keep this broker's records, but not the topics that they belong to.
    if (found.isEphemeral && !logDirs.every((directory) => isEphemeral(directory, runtime.files))) {
      const reason = `${where} has no volume and would lose the metadata of this broker's records`;
      return alone(reason, 'mount a volume at /var/lib/kts in that service');
    }
    if (container.scramUsers.length > 0) await addScramUsers(context, view, container.scramUsers);
  } else {
    if (wasItsOwnController(directories, stored, runtime.files))
      return alone('it was one at its first start', 'back up its topics');
    checkAccessSettings(given);
    if (obstacle !== undefined) throw new KtsError(obstacle.reason, { hint: obstacle.remedy });
    // The broker itself keeps waiting for absent controllers. This shorter wait only serves the check.
    const found = await findEnsembleService(servers, { timeoutMs: RESTART_WAIT_MS, mayBeRemoved: true }, runtime);
    view = typeof found === 'string' ? null : found;
    checkSameCluster(directories, stored, view);
  }
  const id = givenId(given) ?? String(stored?.nodeId ?? (await generateBrokerId(servers, view, runtime)));
  const { properties, note } = brokerFromZookeeper(brokerProperties(container, dataDirectory), id, servers);
  notes.push(note);
  if (chroot !== '') notes.push(`ignoring the path ${chroot}: a controller quorum serves only one cluster`);
  if (isSecured(given, env)) notes.push(`like ZooKeeper, ${where} accepts every connection; restrict access to it`);
  return { ...container, properties, clusterId: view?.clusterId, scramUsers: [], notes };
}

/** Names a setting whose value shows that the cluster has other brokers. */
function settingForPeers(given: Properties): string | undefined {
  const keys = ['offsets.topic.replication.factor', 'default.replication.factor', 'min.insync.replicas'];
  return keys.find((key) => Number(given.get(key)) > 1) ?? (hasIdOfLaterBroker(given) ? "the broker's id" : undefined);
}

/** The controllers accept every connection, which would bypass the authentication and the ACLs of a secured broker. */
function securityObstacle(
  given: Properties,
  env: CommandContext['env'],
  where: string,
): { readonly reason: string; readonly remedy: string } | undefined {
  if (securesZookeeper(given, env)) return { reason: 'kts cannot secure ZooKeeper', remedy: 'use KRaft variables' };
  if (!isSecured(given, env) || env['KTS_ALLOW_OPEN_ZOOKEEPER'] === 'true') return undefined;
  return {
    reason: `anyone who reaches ${where} could change the users and ACLs of this secured broker`,
    remedy: 'set KTS_ALLOW_OPEN_ZOOKEEPER=true if that address is private',
  };
}

/** The properties that the node would have with its own controller, without that controller's listener and id. */
function brokerProperties(container: ContainerConfig, dataDirectory: string): Properties {
  const defaults = embeddedProperties(dataDirectory, { port: 0, controllerPort: 0, ipv6: false });
  const properties = overDefaults(container, defaults);
  const listeners = splitList(properties.get('listeners') ?? '').filter(
    (listener) => !listener.startsWith('CONTROLLER:'),
  );
  properties.set('listeners', listeners.join(','));
  properties.delete('node.id');
  // The image's default advertises localhost, where other brokers cannot reach this one.
  if (!container.namesListeners) properties.delete('advertised.listeners');
  return properties;
}

/** Stores credentials before the broker starts, as Bitnami's image does in ZooKeeper. Existing ones are kept. */
async function addScramUsers(context: CommandContext, view: EnsembleView, users: readonly ScramUser[]): Promise<void> {
  const { connect } = await import('../../cli/connection/connect.ts');
  const scram = await import('../../client/admin/scram.ts');
  const cluster = connect(context, { bootstrap: addressText(view.controller), clientId: 'kts' });
  try {
    const existing = await scram.describeScramCredentials(cluster, []);
    for (const user of users) {
      const mechanism = scram.SCRAM_MECHANISMS.find((name) => name === user.mechanism);
      const credentials = existing.find((scramCredentials) => scramCredentials.user === user.name)?.credentials;
      const exists = Array.isArray(credentials) && credentials.some((credential) => credential.mechanism === mechanism);
      if (mechanism === undefined || exists) continue;
      const upsertions = [{ mechanism, iterations: SCRAM_ITERATIONS, password: user.password }];
      await scram.alterScramCredentials(cluster, user.name, { upsertions, deletions: [] });
    }
  } finally {
    cluster.close();
  }
}
