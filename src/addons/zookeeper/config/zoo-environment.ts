/**
 * Converts the variables of ZooKeeper's images (the official one, Confluent's, Bitnami's and Debezium's) to a zoo.cfg
 * and a myid. Settings that restrict access are converted too, so that they stop the start as they do in a file.
 */
import { dirname } from 'node:path';
import { mountedZooConfig } from '../../../cli/image/zookeeper-container.ts';
import type { Environment } from '../../../config/sources/environment.ts';
import { formatProperties, parseProperties } from '../../../config/sources/properties.ts';
import { mountPoints } from '../../../runtime/files/mount-points.ts';
import type { Files } from '../../../runtime/runtime.ts';

/** The image's zkServer.sh and its health check read the configuration here. */
export const IMAGE_ZOO_CONFIG = '/opt/kafka/conf/zoo.cfg';

const KTS_VOLUME = '/var/lib/kts';
const DATA_VOLUME =
  /^(?:\/data|\/bitnami|\/(?:(?:var\/lib|bitnami)\/)?zookeeper(?:\/data)?|\/opt\/zookeeper[^/]*\/data)$/;

/** Each key of zoo.cfg that matters to the controller, and the variables that set it. */
const KEYS: Readonly<Record<string, readonly string[]>> = {
  clientPort: ['ZOOKEEPER_CLIENT_PORT', 'ZOO_PORT_NUMBER', 'ZOO_PORT'],
  clientPortAddress: ['ZOOKEEPER_CLIENT_PORT_ADDRESS'],
  dataDir: ['ZOOKEEPER_DATA_DIR', 'ZOO_DATA_DIR'],
  secureClientPort: ['ZOOKEEPER_SECURE_CLIENT_PORT'],
  sslQuorum: ['ZOOKEEPER_SSL_QUORUM', 'ZOO_TLS_QUORUM_ENABLE'],
  sessionRequireClientSASLAuth: ['ZOOKEEPER_SESSION_REQUIRE_CLIENT_SASL_AUTH'],
  'enforce.auth.enabled': ['ZOOKEEPER_ENFORCE_AUTH_ENABLED'],
  'quorum.auth.serverRequireSasl': ['ZOOKEEPER_QUORUM_AUTH_SERVER_REQUIRE_SASL', 'ZOO_ENABLE_QUORUM_AUTH'],
  'quorum.auth.learnerRequireSasl': ['ZOOKEEPER_QUORUM_AUTH_LEARNER_REQUIRE_SASL'],
  requireClientAuthScheme: ['ZOOKEEPER_REQUIRE_CLIENT_AUTH_SCHEME', 'ZOO_ENABLE_AUTH'],
};

const isSet = (value: string | undefined): value is string => !/^(?:|no|false)$/i.test(value ?? '');

/** The official image lists `server.N=…` lines. The others list addresses in id order, and Bitnami's may append `::ID`. */
function serverLines(env: Environment): string[] {
  const text = (env['ZOOKEEPER_SERVERS'] || env['ZOO_SERVERS'] || '').trim();
  if (text.includes('=')) return text.split(/\s+/);
  const debezium = Array.from({ length: Number(env['SERVER_COUNT']) || 0 }, (_, at) => `zookeeper-${at + 1}:2888:3888`);
  return (text.match(/[^\s,;]+(?:;\d+(?=$|[\s,;]))?/g) ?? debezium).map((entry, at) => {
    const [, address = entry, id = at + 1] = /^(.*\d)::(\d+)$/.exec(entry) ?? [];
    return `server.${id}=${address}`;
  });
}

export function zooProperties(env: Environment, mounts: Iterable<string>): Map<string, string> {
  const lines = [...serverLines(env), ...(env['ZOO_CFG_EXTRA']?.split(/\s+/) ?? [])];
  const properties = parseProperties(Buffer.from(lines.join('\n')));
  for (const [key, names] of Object.entries(KEYS)) {
    const value = names.map((name) => env[name]).find(isSet);
    if (value !== undefined) properties.set(key, value);
  }
  if (isSet(env['ZOO_TLS_CLIENT_ENABLE'])) properties.set('secureClientPort', env['ZOO_TLS_PORT_NUMBER'] || '3181');
  const innermost = [...mounts]
    .filter((path) => DATA_VOLUME.test(path))
    .sort()
    .at(-1);
  if (!properties.has('dataDir')) properties.set('dataDir', innermost ?? KTS_VOLUME);
  return properties;
}

/** Writes the zoo.cfg and the myid, as the images' start scripts do. A mounted zoo.cfg overrides the variables. */
export function writeZooFiles(env: Environment, files: Files): void {
  const mounted = mountedZooConfig(files);
  const properties = new Map([
    ...zooProperties(env, mountPoints(files)),
    ...(mounted === undefined ? [] : parseProperties(files.readFileSync(mounted))),
  ]);
  files.makeDirectorySync(dirname(IMAGE_ZOO_CONFIG));
  files.replaceFileSync(IMAGE_ZOO_CONFIG, formatProperties(properties));
  const dataDir = (properties.get('dataDir') as string).trim();
  const myid = env['ZOOKEEPER_SERVER_ID'] || env['ZOO_MY_ID'] || env['ZOO_SERVER_ID'] || env['SERVER_ID'];
  if (!myid && files.statSync(`${dataDir}/myid`) !== null) return;
  files.makeDirectorySync(dataDir);
  files.replaceFileSync(`${dataDir}/myid`, `${myid || 1}\n`);
}
