/** Divides a connector's work into the configs of its tasks. */
import { ConfigError } from '../../../config/config-error.ts';
import { getBoolean, getNumber } from '../plugin/config.ts';
import type { Properties } from '../plugin/plugin.ts';
import { prepareConnector } from './config/check-connector.ts';
import { hasReference, Secrets } from './config/secrets.ts';
import { unknownKeys } from './config/unknown-keys.ts';
import { errorLine } from './failures.ts';
import type { TaskHost } from './task.ts';

/** The task configs are stored, so they keep the provider references instead of their values. */
export async function planTasks(host: TaskHost, stored: Properties): Promise<Properties[]> {
  const secrets = new Secrets(host);
  const { connector, config, groups } = await prepareConnector(host, stored, secrets);
  // Only validation rejects a typo, so that a config that a Java worker has stored keeps running.
  for (const { message } of unknownKeys(host.plugins, stored, groups)) host.logger.warn(`[${stored.name}] ${message}`);
  const maxTasks = getNumber(config, 'tasks.max');
  let configs: readonly Properties[];
  try {
    configs = connector.taskConfigs?.(config, maxTasks) ?? Array(connector.type === 'sink' ? maxTasks : 1).fill(config);
  } catch (error) {
    throw new ConfigError(secrets.redact(errorLine(error)));
  }
  if (configs.length > maxTasks && getBoolean(config, 'tasks.max.enforce')) {
    throw new ConfigError(`the connector has generated ${configs.length} tasks, but tasks.max is ${maxTasks}`);
  }
  const taskClass = host.plugins.find(connector.className, 'connector')?.taskClass ?? connector.className;
  return configs.map((own) => {
    // A task fills in defaults itself, and a Java worker that takes over must apply its own.
    const entries = Object.entries(own).filter(([key, value]) => stored[key] !== undefined || value !== config[key]);
    const restored = entries.map(([key, value]) => [
      key,
      hasReference(stored[key]) && value === config[key] ? stored[key] : value,
    ]);
    const topics = Object.entries(stored).filter(
      ([key]) => connector.type === 'sink' && /^topics(?:\.regex)?$/.test(key),
    );
    return { ...Object.fromEntries([...restored, ...topics]), 'task.class': taskClass };
  });
}
