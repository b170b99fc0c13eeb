/** `kts tunnel`: makes a cluster available on loopback ports until the process is asked to stop. */
import { causeText } from '../../base/logger.ts';
import { printable } from '../../base/printable.ts';
import { Command } from '../../cli/command.ts';
import { CommandError, checkPort, usageError } from '../../cli/command-error.ts';
import { checkProperties, connect } from '../../cli/connection/connect.ts';
import { ConnectionWarnings } from '../../cli/connection/connection-warnings.ts';
import { bootstrapOf, clientProperties, withProviders } from '../../cli/connection/target.ts';
import { METADATA } from '../../client/cluster/cluster-client.ts';
import type { ClientSettings } from '../../client/settings.ts';
import { withLibrdkafkaKeys } from '../../config/keys/librdkafka-keys.ts';
import { addressText, parseAddresses } from '../../network/address.ts';
import { tunnelTable } from './options.ts';
import { Tunnel } from './tunnel.ts';
import { Upstream } from './upstream.ts';

type Properties = ReadonlyMap<string, string>;

const CERTIFICATE_KEYS = ['ssl.keystore.location', 'ssl.keystore.key'];

const protocolOf = (properties: Properties): string => properties.get('security.protocol')?.trim().toUpperCase() ?? '';

/** A client certificate is a login too, and unlike SASL a local client cannot present its own through the tunnel. */
function withoutLogin(properties: Properties): Properties {
  const protocol = protocolOf(properties);
  if (protocol.endsWith('SSL') && CERTIFICATE_KEYS.some((key) => properties.get(key)?.trim())) {
    throw usageError(
      'the client properties have a client certificate, whose access the tunnel would give to every user of this machine',
      'add --share-login to accept that',
    );
  }
  if (!protocol.startsWith('SASL_')) return properties;
  const others = [...properties].filter(([key]) => !key.startsWith('sasl.'));
  return new Map(others).set('security.protocol', protocol.slice('SASL_'.length));
}

export default class TunnelCommand extends Command {
  static readonly table = tunnelTable;

  async run(): Promise<void> {
    const { context, options } = this;
    const { runtime } = context;
    const port = options.integerOrDefault('port');
    checkPort(port);
    const isShared = options.has('share-login');
    const bootstrap = await bootstrapOf(context, options, '');
    const given = await withProviders(context, await clientProperties(context, options.value('command-config')));
    const properties = withLibrdkafkaKeys(given, runtime.files);
    const settings = await this.#checkCluster(bootstrap, isShared ? properties : withoutLogin(properties));
    const usesSasl = protocolOf(properties).startsWith('SASL_');
    let isStopped = false;
    const warnings = new ConnectionWarnings(context, () => isStopped);
    const tunnel = new Tunnel({
      sockets: runtime.sockets,
      upstream: new Upstream(runtime, settings, isShared && usesSasl),
      bootstrap: parseAddresses(bootstrap),
      onNode: (node, local) => this.report(`${addressText(local)} leads to ${printable(addressText(node))}`),
      onAttempt: (attempt) => warnings.onAttempt(attempt),
      onError: (error) => warnings.onProblem(`closed the connection of a client: ${causeText(error)}`),
    });
    try {
      const local = await tunnel.listen(port).catch((cause: unknown) => {
        const hint = 'choose another port with --port';
        throw new CommandError(`cannot listen on port ${port}: ${causeText(cause)}`, { stage: 'start', hint, cause });
      });
      if (isShared) this.report('every user of this machine now has the access of the login in the client properties');
      const protocol = usesSasl && !isShared ? 'SASL_PLAINTEXT, with their own credentials' : 'PLAINTEXT';
      this.print(`Tunnel to ${bootstrap}: clients connect to localhost:${local} with security.protocol=${protocol}`);
      context.output.flush();
      await new Promise((resolve) => context.onStop(resolve));
    } finally {
      isStopped = true;
      await tunnel.close();
    }
  }

  /** Connects once, so that a wrong route, certificate or password stops the start. Returns the effective settings. */
  async #checkCluster(bootstrap: string, properties: Properties): Promise<ClientSettings> {
    const checked = await checkProperties(this.context, 'admin', properties);
    const cluster = connect(this.context, { bootstrap, clientId: 'kts-tunnel', checked });
    try {
      await cluster.supports(METADATA);
      return cluster.settings;
    } finally {
      cluster.close();
    }
  }

  render(): void {}
}
