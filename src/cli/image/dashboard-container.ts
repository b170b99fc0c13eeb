/** Recognises a container that was configured for the image of a web console, and so runs the dashboard and no node. */
import { parseProperties } from '../../config/sources/properties.ts';
import type { Files } from '../../runtime/runtime.ts';

export type ReplacedConsole = 'kafka-ui' | 'kafka-manager' | 'efak';

/** Where EFAK's images expect a mounted configuration. */
export const EFAK_CONFIG_FILE = '/opt/efak/conf/system-config.properties';

/** Services often share one file of variables, so a variable that configures a node takes precedence. */
const NODE_VARIABLE =
  /^KAFKA_(?:CFG_)?(?:LISTENERS|ADVERTISED_\w+|PROCESS_ROLES|NODE_ID|BROKER_ID|ZOOKEEPER_CONNECT|CREATE_TOPICS)$/;

export function configuresNode(env: NodeJS.ProcessEnv): boolean {
  return Object.keys(env).some((name) => NODE_VARIABLE.test(name));
}

export function replacedConsole(env: NodeJS.ProcessEnv, files: Pick<Files, 'statSync'>): ReplacedConsole | undefined {
  const names = Object.keys(env);
  if (!env['KTS_CONTAINER'] || configuresNode(env)) return undefined;
  if (names.some((name) => /^(?:KAFKA_CLUSTERS_\d+_|DYNAMIC_CONFIG_ENABLED$|SPRING_CONFIG_)/.test(name)))
    return 'kafka-ui';
  if (env['ZK_HOSTS']) return 'kafka-manager';
  return env['EFAK_CLUSTER_ZK_LIST'] || files.statSync(EFAK_CONFIG_FILE) !== null ? 'efak' : undefined;
}

/** Returns the port of the replaced console as it was configured, without validating it. */
export function consolePort(replaced: ReplacedConsole, env: NodeJS.ProcessEnv, files: Files): string {
  if (replaced === 'kafka-manager') return '9000';
  if (replaced === 'kafka-ui') return env['SERVER_PORT']?.trim() || '8080';
  const mounted = files.statSync(EFAK_CONFIG_FILE) && parseProperties(files.readFileSync(EFAK_CONFIG_FILE));
  const written = mounted?.get('efak.webui.port') ?? mounted?.get('kafka.eagle.webui.port');
  return /^\d+/.exec(written ?? '')?.[0] ?? (env['EFAK_WEBUI_PORT']?.trim() || '8048');
}
