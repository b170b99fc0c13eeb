/** Applies the options that `kts schema-registry` and `kts connect` share to the service's properties. */
import { resolve } from 'node:path';
import { addressText, withoutBrackets } from '../../base/address-text.ts';
import type { CommandContext } from '../../cli/command.ts';
import { checkPort, usageError } from '../../cli/command-error.ts';
import { routeOption, startRoute, withRoute } from '../../cli/connection/route.ts';
import { bootstrapOf, clientProperties, withProviders } from '../../cli/connection/target.ts';
import { parsePairs } from '../../cli/files/properties-file.ts';
import { readText } from '../../cli/files/text-file.ts';
import type { ParsedOptions } from '../../cli/parser/parsed-options.ts';
import { splitList } from '../../config/listeners.ts';
import { nodeProcesses } from '../../runtime/process/processes.ts';

type Properties = Map<string, string>;

/** A configuration that names its brokers is complete, so profiles apply only if an option asks for them. */
export async function applyConnection(
  context: CommandContext,
  options: ParsedOptions,
  properties: Properties,
  { prefix, isConfigured }: { readonly prefix: string; readonly isConfigured: boolean },
): Promise<void> {
  const choosesServers = options.has('bootstrap-server') || options.has('profile') || !isConfigured;
  if (context.mode === 'strict' && !options.has('bootstrap-server')) return;
  if (choosesServers) properties.set(`${prefix}bootstrap.servers`, await bootstrapOf(context, options, ''));
  const file = options.value('command-config');
  const usesStored = choosesServers || file !== undefined;
  const given = usesStored ? await clientProperties(context, file) : parsePairs(options.values('command-property'));
  const client = await withProviders(context, withRoute(given, routeOption(context, 'via')));
  await startRoute(context, client);
  const { withLibrdkafkaKeys } = await import('../../config/keys/librdkafka-keys.ts');
  for (const [key, value] of withLibrdkafkaKeys(client, context.runtime.files)) {
    if (!/^(?:bootstrap\.servers$|config\.providers)/.test(key)) properties.set(prefix + key, value);
  }
}

/** `fallback` is the listener of a configuration that has none. */
export async function applyListener(
  context: CommandContext,
  options: ParsedOptions,
  properties: Properties,
  { fallback, tlsPrefix }: { readonly fallback: string; readonly tlsPrefix: string },
): Promise<void> {
  const host = options.value('host');
  const port = options.integer('port');
  const cert = options.value('tls-cert');
  const key = options.value('tls-key');
  checkPort(port);
  if (host === '') throw usageError('--host must not be empty', 'use 0.0.0.0 to listen on all addresses');
  if ((cert === undefined) !== (key === undefined)) throw usageError('--tls-cert and --tls-key must be given together');
  if (host === undefined && port === undefined && cert === undefined) return;
  const [listener = fallback, other] = splitList(properties.get('listeners') ?? '');
  const [, scheme, oldHost, oldPort] = /^(\w+):\/\/(.*):(\d+)\/?$/.exec(listener) ?? [];
  if (other !== undefined || scheme === undefined) {
    throw usageError(
      '--host, --port and --tls-cert need a configuration with one valid listener',
      'use --override listeners=…',
    );
  }
  const address = addressText({ host: withoutBrackets(host ?? oldHost ?? ''), port: port ?? Number(oldPort) });
  properties.set('listeners', `${cert === undefined ? scheme : 'https'}://${address}`);
  if (cert === undefined || key === undefined) return;
  for (const name of ['location', 'password']) properties.delete(`${tlsPrefix}ssl.keystore.${name}`);
  properties.set(`${tlsPrefix}ssl.keystore.type`, 'PEM');
  properties.set(`${tlsPrefix}ssl.keystore.certificate.chain`, await readText(context, cert));
  properties.set(`${tlsPrefix}ssl.keystore.key`, await readText(context, key));
}

export function usersFileOf(options: ParsedOptions): string | undefined {
  const users = options.value('users');
  // An empty value, as from an unset shell variable, must not turn authentication off.
  if (users === '') throw usageError('--users must not be empty', 'give the path of a password file');
  return users === undefined ? undefined : resolve(nodeProcesses.workingDirectory, users);
}
