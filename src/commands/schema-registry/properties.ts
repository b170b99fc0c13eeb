/** Builds the registry's properties from a file or the environment, and the options, which take precedence. */
import { resolve } from 'node:path';
import { addressText } from '../../base/address-text.ts';
import { splitList } from '../../config/listeners.ts';
import { registryProperties } from '../../config/sources/registry-environment.ts';
import type { CommandContext } from '../../console/command.ts';
import { usageError } from '../../console/command-error.ts';
import { bootstrapOf, clientProperties, withProviders } from '../../console/connection/target.ts';
import { parsePairs, readPropertiesFile } from '../../console/files/properties-file.ts';
import { readText } from '../../console/files/text-file.ts';
import type { ParsedOptions } from '../../console/parser/parsed-options.ts';
import { defaultListener, USERS_FILE } from '../../registry/config.ts';
import { nodeProcesses } from '../../runtime/process/processes.ts';

type Properties = Map<string, string>;

const SERVERS = 'kafkastore.bootstrap.servers';

/** A configuration that names its brokers is complete, so profiles apply only if an option asks for them. */
async function applyConnection(context: CommandContext, options: ParsedOptions, properties: Properties): Promise<void> {
  const isConfigured = properties.has(SERVERS) || properties.has('kafkastore.connection.url');
  const choosesServers = options.has('bootstrap-server') || options.has('profile') || !isConfigured;
  if (context.mode === 'strict' && !options.has('bootstrap-server')) return;
  if (choosesServers) properties.set(SERVERS, await bootstrapOf(context, options, ''));
  const file = options.value('command-config');
  const usesStored = choosesServers || file !== undefined;
  const given = usesStored ? await clientProperties(context, file) : parsePairs(options.values('command-property'));
  const client = await withProviders(context, given);
  const { withLibrdkafkaKeys } = await import('../../config/keys/librdkafka-keys.ts');
  for (const [key, value] of withLibrdkafkaKeys(client, context.runtime.files)) {
    if (!/^(?:bootstrap\.servers$|config\.providers)/.test(key)) properties.set(`kafkastore.${key}`, value);
  }
}

async function applyListener(context: CommandContext, options: ParsedOptions, properties: Properties): Promise<void> {
  const [host, port] = [options.value('host'), options.integer('port')];
  const [cert, key] = [options.value('tls-cert'), options.value('tls-key')];
  if (port !== undefined && (port < 0 || port > 65_535)) {
    throw usageError(`invalid port ${port}`, 'use a port from 1 to 65535, or 0 for any free port');
  }
  if (host === '') throw usageError('--host must not be empty', 'use 0.0.0.0 to listen on all addresses');
  if ((cert === undefined) !== (key === undefined)) throw usageError('--tls-cert and --tls-key must be given together');
  if (host === undefined && port === undefined && cert === undefined) return;
  const [listener = defaultListener(context.env, properties.get('port')), other] = splitList(
    properties.get('listeners') ?? '',
  );
  const [, scheme, oldHost, oldPort] = /^(\w+):\/\/(.*):(\d+)\/?$/.exec(listener) ?? [];
  if (other !== undefined || scheme === undefined) {
    throw usageError(
      '--host, --port and --tls-cert need a configuration with one valid listener',
      'use --override listeners=…',
    );
  }
  const address = addressText({ host: (host ?? oldHost ?? '').replace(/^\[|\]$/g, ''), port: port ?? Number(oldPort) });
  properties.set('listeners', `${cert === undefined ? scheme : 'https'}://${address}`);
  if (cert === undefined || key === undefined) return;
  for (const name of ['location', 'password']) properties.delete(`ssl.keystore.${name}`);
  properties.set('ssl.keystore.type', 'PEM');
  properties.set('ssl.keystore.certificate.chain', await readText(context, cert));
  properties.set('ssl.keystore.key', await readText(context, key));
}

export async function propertiesOf(context: CommandContext, options: ParsedOptions): Promise<Properties> {
  const [file] = options.words;
  const properties = file === undefined ? registryProperties(context.env) : await readPropertiesFile(context, file);
  for (const [key, value] of parsePairs(options.values('override'))) properties.set(key, value);
  await applyConnection(context, options, properties);
  await applyListener(context, options, properties);
  const [topic, users] = [options.value('topic'), options.value('users')];
  if (topic !== undefined) properties.set('kafkastore.topic', topic);
  // An empty value, as from an unset shell variable, must not turn authentication off.
  if (users === '') throw usageError('--users must not be empty', 'give the path of a password file');
  if (users !== undefined) properties.set(USERS_FILE, resolve(nodeProcesses.workingDirectory, users));
  return properties;
}
