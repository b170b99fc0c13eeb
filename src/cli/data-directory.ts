/** The default data directory of a node without a properties file, and the log directory of a background node. */
import { join } from 'node:path';

export function defaultDataDirectory(env: NodeJS.ProcessEnv, home: string): string {
  return join(env['XDG_DATA_HOME'] || join(home, '.local', 'share'), 'kts', 'default');
}

/** The dashboard's history and alerts. */
export function defaultDashboardFile(env: NodeJS.ProcessEnv, home: string): string {
  return join(defaultDataDirectory(env, home), '..', 'dashboard.db');
}

export function stateDirectory(env: NodeJS.ProcessEnv, home: string): string {
  return join(env['XDG_STATE_HOME'] || join(home, '.local', 'state'), 'kts');
}

export function logDirectory(env: NodeJS.ProcessEnv, home: string): string {
  return env['LOG_DIR'] || join(stateDirectory(env, home), 'logs');
}
