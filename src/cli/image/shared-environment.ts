/**
 * Distinguishes a ZooKeeper service from the broker when both have the same variables, as with one `env_file`. Only the addresses
 * show which container this is. A broker may also name its own container as ZooKeeper, so it stays a broker in doubt.
 */
import { isFree } from '../../runtime/net/free-address.ts';
import { addressesOf } from '../../runtime/net/host-names.ts';
import { nodeRuntime } from '../../runtime/node/node-runtime.ts';

/** A host name that does not resolve is `elsewhere`: its container has not started yet. */
export type Location = 'loopback' | 'here' | 'elsewhere';

const ANY_HOST = /^(?:|0\.0\.0\.0|::)$/;

async function locateHost(host: string): Promise<Location> {
  const addresses = await addressesOf(host);
  if (addresses.some((address) => /^(?:127\.|::1$)/.test(address))) return 'loopback';
  const areOwn = await Promise.all(addresses.map((address) => isFree({ host: address, port: 0 }, nodeRuntime)));
  return areOwn.includes(true) ? 'here' : 'elsewhere';
}

/** Returns the hosts of a list of listeners or servers, without wildcard addresses. */
function hostsOf(env: NodeJS.ProcessEnv, key: string): string[] {
  const entries = (env[`KAFKA_${key}`] ?? env[`KAFKA_CFG_${key}`] ?? '').split(',');
  return entries
    .map((entry) => entry.trim().replace(/^\w+:\/\/|(?::\d+)?(?:\/.*)?$|[[\]]/g, ''))
    .filter((host) => !ANY_HOST.test(host));
}

export async function isZookeeperOfBroker(env: NodeJS.ProcessEnv, locate = locateHost): Promise<boolean> {
  const locateAll = (hosts: readonly string[]) => Promise.all(hosts.map((host) => locate(host)));
  const servers = hostsOf(env, 'ZOOKEEPER_CONNECT');
  const locations = await locateAll(servers);
  if (locations.every((location) => location === 'elsewhere')) return false;
  // A broker could not start here.
  if ((await locateAll(hostsOf(env, 'LISTENERS'))).includes('elsewhere')) return true;
  if (!servers.some((host, at) => locations[at] === 'here' && /zoo|zk/i.test(host))) return false;
  const advertised = [...hostsOf(env, 'ADVERTISED_LISTENERS'), ...hostsOf(env, 'ADVERTISED_HOST_NAME')];
  return !(await locateAll(advertised)).includes('here');
}
