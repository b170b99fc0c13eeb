/** Builds the registry's properties from a file or the environment, and the options, which take precedence. */
import { defaultListener } from '../../addons/registry/config.ts';
import type { CommandContext } from '../../cli/command.ts';
import { parsePairs, readPropertiesFile } from '../../cli/files/properties-file.ts';
import type { ParsedOptions } from '../../cli/parser/parsed-options.ts';
import { registryProperties } from '../../config/sources/registry-environment.ts';
import { USERS_FILE } from '../../security/http-service.ts';
import { applyConnection, applyListener, usersFileOf } from '../shared/service-options.ts';

export async function propertiesOf(context: CommandContext, options: ParsedOptions): Promise<Map<string, string>> {
  const [file] = options.words;
  const properties = file === undefined ? registryProperties(context.env) : await readPropertiesFile(context, file);
  for (const [key, value] of parsePairs(options.values('override'))) properties.set(key, value);
  const isConfigured = properties.has('kafkastore.bootstrap.servers') || properties.has('kafkastore.connection.url');
  await applyConnection(context, options, properties, { prefix: 'kafkastore.', isConfigured });
  const fallback = defaultListener(context.env, properties.get('port'));
  await applyListener(context, options, properties, { fallback, tlsPrefix: '' });
  const topic = options.value('topic');
  const usersFile = usersFileOf(options);
  if (topic !== undefined) properties.set('kafkastore.topic', topic);
  if (usersFile !== undefined) properties.set(USERS_FILE, usersFile);
  return properties;
}
