/**
 * Counts the sequential round trips of commands to three distant brokers, beside those of kcat.
 * Run: node bench/round-trips.ts --help
 */
import fs from 'node:fs';
import path from 'node:path';
import process from 'node:process';
import { parseArgs } from 'node:util';
import { fetchKafka } from '../scripts/foreign-programs.ts';
import { type Engine, TestCluster } from '../test/e2e/cluster/support/nodes.ts';
import { certificatePath } from '../test/support/certificates/certificates.ts';
import { freePort } from '../test/support/free-port.ts';
import { FAR_LOADS, type FarCluster, type FarLoad } from './cluster/far-loads.ts';
import { KTS_BIN } from './harness/broker.ts';
import { type Counts, DistantLink } from './harness/distant-link.ts';
import { checkRecordable, recordFigures } from './harness/results.ts';
import { brokerProperties, FORMAT_USER, USER } from './harness/security-setup.ts';

const USAGE = `node bench/round-trips.ts [--only NAME,...] [--engine kts|kafka] [--rtt MS] [--kts DIR] [--trace] [--record FILE]

  --only NAME,...   only these: ${Object.keys(FAR_LOADS).join(', ')}
  --engine NAME     only this cluster
  --rtt MS          the link's round-trip time (default: 100)
  --kts DIR         run the commands from another built checkout
  --trace           list the requests of each round trip, for the loads without TLS
  --record FILE     add the counts to a result file, such as bench/results.json
`;

const { values } = parseArgs({
  options: {
    only: { type: 'string' },
    engine: { type: 'string' },
    rtt: { type: 'string', default: '100' },
    kts: { type: 'string' },
    trace: { type: 'boolean', default: false },
    record: { type: 'string' },
    help: { type: 'boolean', default: false },
  },
});

/** Adds two listeners behind the link to each node. The plaintext listener remains for preparing the loads. */
async function placeBehind(link: DistantLink, cluster: TestCluster): Promise<FarCluster> {
  const addresses = { plain: '', secured: '' };
  for (const node of cluster.nodes) {
    const listeners = [`PLAINTEXT://${node.brokerAddress}`];
    const advertised = [...listeners];
    for (const [kind, name] of [['plain', 'FAR'] as const, ['secured', 'SASL_SSL'] as const]) {
      const port = await freePort();
      const relayPort = await freePort();
      await link.listen(relayPort, port);
      listeners.push(`${name}://127.0.0.1:${port}`);
      advertised.push(`${name}://127.0.0.1:${relayPort}`);
      addresses[kind] ||= `127.0.0.1:${relayPort}`;
    }
    cluster.writeProperties(node, {
      ...brokerProperties({ listeners: ['SASL_SSL'] }),
      listeners: [...listeners, `CONTROLLER://${node.controllerAddress}`].join(),
      'advertised.listeners': advertised.join(),
      'listener.security.protocol.map': 'CONTROLLER:PLAINTEXT,PLAINTEXT:PLAINTEXT,FAR:PLAINTEXT,SASL_SSL:SASL_SSL',
    });
  }
  // Both kts and kcat read librdkafka's keys.
  const loginFile = path.join(cluster.directory, 'login.properties');
  const login = [
    ...['security.protocol=SASL_SSL', `ssl.ca.location=${certificatePath('authority.pem')}`],
    ...['sasl.mechanism=SCRAM-SHA-256', `sasl.username=${USER.name}`, `sasl.password=${USER.password}`],
  ];
  fs.writeFileSync(loginFile, `${login.join('\n')}\n`);
  const ktsBin = values.kts === undefined ? KTS_BIN : path.resolve(values.kts, 'bin/kts.js');
  return { ...addresses, cluster, loginFile, ktsBin, near: cluster.node(1).brokerAddress };
}

function printTrace({ requests }: Counts): void {
  for (const [trip, sent] of Map.groupBy(requests, ({ trip }) => trip)) {
    const byApi = [...Map.groupBy(sent, ({ api }) => api)].map(([api, all]) => {
      const kilobytes = Math.round(all.reduce((sum, { bytes }) => sum + bytes, 0) / 1000);
      return `${all.length} ${api}${kilobytes > 0 ? ` (${kilobytes} KB)` : ''}`;
    });
    console.log(`  ${trip}: ${byApi.join(', ')}`);
  }
}

async function measure(engine: Engine, names: readonly string[]): Promise<void> {
  const link = new DistantLink(Number(values.rtt));
  const cluster = await TestCluster.make({
    nodes: [1, 2, 3].map((id) => ({ id, engine })),
    format: FORMAT_USER,
    properties: { 'default.replication.factor': '3' },
  });
  const count = async (work: () => Promise<unknown>): Promise<number> => {
    const counts = link.startCounting();
    await work();
    if (values.trace) printTrace(counts);
    return counts.roundTrips;
  };
  try {
    const far = await placeBehind(link, cluster);
    await cluster.startAll();
    for (const name of names) {
      const { target, prepare, kts, kcat, kcatLogsIn } = FAR_LOADS[name] as FarLoad;
      await prepare(far);
      const runsKcat = kcat !== undefined && !(kcatLogsIn && engine === 'kafka');
      const figures = { kts: await kts(far, count), ...(runsKcat && { kcat: await kcat(far, count) }) };
      const rival = figures.kcat === undefined ? '' : `, kcat ${figures.kcat}`;
      console.log(`${engine}: ${name}: ${figures.kts} round trips (target ${target}${rival})`);
      if (values.record !== undefined) recordFigures(values.record, { [`trips-${engine}-${name}`]: figures });
    }
  } finally {
    await cluster.close();
  }
}

async function main(): Promise<void> {
  if (values.help) return void process.stdout.write(USAGE);
  checkRecordable(values, ['kts']);
  const names = values.only?.split(',') ?? Object.keys(FAR_LOADS);
  const unknown = names.find((name) => FAR_LOADS[name] === undefined);
  if (unknown !== undefined) throw new Error(`there is no load '${unknown}'\n\n${USAGE}`);
  for (const engine of ['kts', 'kafka'] as const) {
    if (values.engine !== undefined && values.engine !== engine) continue;
    if (engine === 'kts' || fetchKafka() !== null) await measure(engine, names);
    else console.log('Apache Kafka is left out: it needs java, and mvn once for the jars');
  }
}

for (const signal of ['SIGINT', 'SIGTERM'] as const) process.once(signal, () => process.exit(130));
await main();
process.exit();
