/**
 * The configuration of a node that runs without a properties file: a combined broker and controller, on loopback only,
 * with one replica of every internal topic. Its directory is formatted on first use and kept.
 */

export interface EmbeddedAddress {
  /** Port 0 lets the system choose a free port. */
  readonly port: number;
  readonly controllerPort: number;
  /** Whether ::1 gets a listener of its own, named LOCAL6. */
  readonly ipv6: boolean;
}

/** Returns the embedded default's properties, as a file would contain them. `overrides` take precedence. */
export function embeddedProperties(
  dataDirectory: string,
  address: EmbeddedAddress,
  overrides: ReadonlyMap<string, string> = new Map(),
): Map<string, string> {
  const { port, controllerPort, ipv6 } = address;
  const listeners = [`PLAINTEXT://127.0.0.1:${port}`, `CONTROLLER://127.0.0.1:${controllerPort}`];
  // Only this process knows a port that the system chose, so advertise the address and spare clients the name lookup.
  const advertised = [`PLAINTEXT://${port === 0 ? '127.0.0.1' : 'localhost'}:${port}`];
  const protocols = ['PLAINTEXT:PLAINTEXT', 'CONTROLLER:PLAINTEXT'];
  if (ipv6 && port !== 0) {
    listeners.splice(1, 0, `LOCAL6://[::1]:${port}`);
    advertised.push(`LOCAL6://localhost:${port}`);
    protocols.push('LOCAL6:PLAINTEXT');
  }
  const nodeId = overrides.get('node.id')?.trim() ?? '1';
  const properties = new Map([
    ['process.roles', 'broker,controller'],
    ['node.id', '1'],
    ['controller.quorum.voters', `${nodeId}@127.0.0.1:${controllerPort}`],
    ['controller.listener.names', 'CONTROLLER'],
    ['listeners', listeners.join(',')],
    ['advertised.listeners', advertised.join(',')],
    ['listener.security.protocol.map', protocols.join(',')],
    ['inter.broker.listener.name', 'PLAINTEXT'],
    ['log.dirs', dataDirectory],
    ['offsets.topic.replication.factor', '1'],
    ['transaction.state.log.replication.factor', '1'],
    ['transaction.state.log.min.isr', '1'],
    ['share.coordinator.state.topic.replication.factor', '1'],
    ['share.coordinator.state.topic.min.isr', '1'],
    ['group.initial.rebalance.delay.ms', '0'],
    ...overrides,
  ]);
  const given = overrides.get('listeners');
  if (given === undefined) return properties;
  // Custom listeners are advertised unchanged, unless advertised listeners are given too.
  if (!overrides.has('advertised.listeners')) properties.delete('advertised.listeners');
  const controller = /(?:^|,)\s*CONTROLLER:\/\/[^,]*:(\d+)/.exec(given)?.[1];
  if (controller !== undefined && !overrides.has('controller.quorum.voters')) {
    properties.set('controller.quorum.voters', `${nodeId}@127.0.0.1:${controller}`);
  }
  return properties;
}
