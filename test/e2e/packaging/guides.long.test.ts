/**
 * Runs the commands of the README, the guides and the command reference in order, against nodes that this test starts.
 * A command that cannot run here is listed with its reason.
 */
import fs from 'node:fs';
import path from 'node:path';
import process from 'node:process';
import { afterAll, describe, expect, it, vi } from 'vitest';
import { notesOf } from '../../../scripts/reference/commands.ts';
import { startBroker } from '../../../src/entry/index.ts';
import { freePort, freePortsInARow } from '../../support/free-port.ts';
import {
  commandsOf,
  inlineCommandsOf,
  pageText,
  propertiesOf,
  Shell,
  sectionOf,
  sessionOf,
  type Typed,
} from './support/typed-pages.ts';

/** Appends the commands of a page's `console` blocks as a `sh` block, so that they run too. */
const withSession = (text: string) =>
  [text, '```sh', ...sessionOf(text).map(({ command }) => command), '```'].join('\n');

const README = withSession(pageText('README.md'));
/** The page of commands, and what people wrote on those of single commands. */
const COMMANDS = [
  pageText('docs/reference/commands.md'),
  ...['profile', 'shims'].map((name) => notesOf(pageText(`docs/reference/commands/${name}.md`))),
].join('\n');
const guide = (name: string) => pageText(`docs/guides/${name}.md`);
const CONCEPTS = withSession(guide('concepts'));
const DEPLOYMENT = guide('deploy/deployment');
const OPERATIONS = ['operate/partitions', 'operate/operations', 'operate/troubleshooting'].map(guide).join('\n');
const MONITORING = guide('operate/monitoring');
const MANAGED = guide('deploy/managed-services');
const MIGRATION = guide('move/migration');

/** The commands that are not run, each with its reason. */
const NOT_RUN: Readonly<Record<string, string>> = {
  'git clone <this repository> kts': 'the checkout exists',
  'cd kts': 'the shell starts in a folder with bin',
  'npm start': 'installs and builds (test/bin/setup.long.test.ts); the test starts the node itself',
  'npm install -g ./kts-VERSION.tgz': 'needs a release; npm run build:release installs its files',
  'npm install kts@file:kts-VERSION.tgz': 'as above',
  'npm install kts-client@file:kts-client-VERSION.tgz': 'as above',
  'docker run -p 127.0.0.1:9092:9092 ghcr.io/OWNER/kts:VERSION': 'as above',
  'ssh host /opt/kafka/bin/kafka-server-stop.sh': 'needs another machine, and stops every node of that user',
  'kts cluster init h1 h2 h3': 'needs other hosts; the fleet tests cover it',
  'kts cluster rolling-restart': 'as above',
  'kts cluster logs --follow': 'as above',
  "kts cluster exec 'df -h | grep data'": 'as above',
  'kts cluster doctor': 'as above',
  'kts shims --home ~/kafka && cd ~/kafka': 'uses fixed ports and folders; test/e2e/tutorials runs such tutorials',
  'bin/zookeeper-server-start.sh -daemon config/zookeeper.properties': 'as above',
  'bin/kafka-server-start.sh -daemon config/server.properties': 'as above',
  'bin/kafka-topics.sh --create --topic first --bootstrap-server localhost:9092': 'as above',
  'npm test': 'runs this suite',
  'kts chaos --input orders --output invoices -- python app.py': 'needs a program; test/commands/chaos covers it',
  'kts shims DIRECTORY': 'the shell has the shims on its PATH',
  'kafka-features.sh --bootstrap-server "$BOOTSTRAP" upgrade --feature kraft.version=1': 'is for a static quorum',
};

/** Each request of the command has only 1.5 s, which a busy machine can exceed. */
const STATUS = '{ out=$(kts cluster status) && echo "$out"; } || kts cluster status';

/** Replacements for commands that run until Ctrl-C, need preparation, or have a short timeout. */
const REPLACEMENTS: Readonly<Record<string, string>> = {
  'kts cluster status': STATUS,
  'kts consumer-groups --describe --watch 2': 'until_it_prints kts consumer-groups --describe --watch 2',
  'kts client-metrics --clients --watch': 'kts client-metrics --clients',
  'kts console-consumer orders --from 10m --grep error':
    'until_it_prints kts console-consumer orders --from 10m --grep error',
  // Check that consumer groups work on the node too, without the initial rebalance delay.
  'kts server-start server.properties': [
    'export KTS_BOOTSTRAP_SERVER=localhost:9092; (kts server-start server.properties $SOON > node.log & kts ready',
    'kts topics --create --topic own && echo works | kts console-producer --topic own',
    'kts console-consumer --topic own --group own --from-beginning --max-messages 1 --timeout-ms 10000)',
  ].join(' && '),
};

type Substitutions = readonly (readonly [string, string])[];

const closers: (() => Promise<void> | void)[] = [];

afterAll(async () => {
  for (const close of closers) await close();
});

function newShell(server: string): Shell {
  const shell = new Shell({ KTS_BOOTSTRAP_SERVER: server });
  closers.push(() => shell.close());
  return shell;
}

const substitute = (text: string, places: Substitutions) =>
  places.reduce((done, [there, here]) => done.replaceAll(there, here), text);

/** Runs the commands of a page, checks their exit codes, and returns the last output of each. */
async function type(
  shell: Shell,
  text: string,
  places: Substitutions = [],
  prelude = '',
): Promise<ReadonlyMap<string, string>> {
  const commands = commandsOf(text).filter((command) => !(command in NOT_RUN));
  const lines = commands.map((command) => substitute(REPLACEMENTS[command] ?? command, places));
  const typed = await shell.type(lines, prelude);
  const wrong = typed.filter(({ exitCode }) => exitCode !== 0);
  expect(wrong, shell.stderr).toEqual([]);
  return new Map(commands.map((command, i) => [command, (typed[i] as Typed).stdout]));
}

/** Returns the `server.properties` of the deployment guide with free ports. */
async function localNode(): Promise<{ readonly places: Substitutions; readonly properties: string }> {
  const places = [
    ['localhost:9092', `localhost:${await freePort()}`],
    ['localhost:9093', `localhost:${await freePort()}`],
  ] as const;
  return { places, properties: substitute(propertiesOf(sectionOf(DEPLOYMENT, 'One node')), places) };
}

it('has no stale exception, and accounts for the inline commands', () => {
  const named = [README, COMMANDS, DEPLOYMENT, MONITORING, MIGRATION].flatMap(commandsOf);
  const inline = [README, MIGRATION].flatMap(inlineCommandsOf);
  expect(inline.filter((command) => !(command in NOT_RUN || named.includes(command)))).toEqual([]);
  const reasons = [...Object.keys(NOT_RUN), ...Object.keys(REPLACEMENTS)];
  expect(reasons.filter((command) => !named.includes(command) && !inline.includes(command))).toEqual([]);
});

describe.skipIf(process.platform === 'win32').concurrent('the documented commands', { timeout: 300_000 }, () => {
  it('work in the README and the command reference', async () => {
    const broker = await startBroker();
    closers.push(() => broker.stop());
    const shell = newShell(broker.bootstrapServers);
    const own = await localNode();
    fs.writeFileSync(path.join(shell.folder, 'server.properties'), own.properties);
    const soon = "SOON='--override group.initial.rebalance.delay.ms=0'";
    const output = await type(shell, `${README}\n${sectionOf(DEPLOYMENT, 'One node')}`, own.places, soon);
    expect(output.get('kts consumer-groups --describe learners')).toContain('notes');
    expect(output.get('kts server-start server.properties')).toMatch(/works\n$/);

    const another = await localNode();
    fs.mkdirSync(path.join(shell.folder, 'kafka/config'), { recursive: true });
    const file = substitute(another.properties, [['log.dirs=data', 'log.dirs=data2']]);
    fs.writeFileSync(path.join(shell.folder, 'kafka/config/server.properties'), file);
    const more = await type(shell, COMMANDS, [
      ['/opt/kafka/', `${shell.folder}/kafka/`],
      ['localhost:9092', broker.bootstrapServers],
    ]);
    expect(more.get('kts console-consumer orders --from 10m --grep error')).toBe('an error\n');
    expect(more.get('kts profile list')).toBe('*\tstaging\tstaging:9092\t-\t-\n');
    expect(more.get('/opt/kafka/bin/kafka-topics.sh --bootstrap-server localhost:9092 --list')).toContain('orders\n');
  });

  it('work in the guides for monitoring and managed services', async () => {
    const broker = await startBroker({ properties: { 'kts.client.metrics': true } });
    closers.push(() => broker.stop());
    const shell = newShell(broker.bootstrapServers);
    fs.writeFileSync(path.join(shell.folder, 'cloud.properties'), `bootstrap.servers=${broker.bootstrapServers}\n`);
    const output = await type(shell, `${MONITORING}\n${MANAGED}`, [], 'kts topics --create greetings');
    expect(output.get('kts topics --list --profile cloud')).toBe('greetings\n');
  });

  it('show what the concepts guide says', async () => {
    const first = await freePortsInARow(6);
    const places = [
      ['9192', `${first}`],
      ['9193', `${first + 1}`],
    ] as const;
    const output = await type(newShell(`localhost:${first}`), CONCEPTS, places);
    expect(output.get('kts console-consumer --topic visits --group analytics --max-messages 1')).toBe('cart\n');
    expect(output.get('kts replicas visits --partition 2')).toMatch(/epoch 0 +0 .*\noffsets of epoch \d+ +1 /);
    expect(output.get('kts topics --describe --topic visits')).toContain('ReplicationFactor: 3');
  });

  it('deploy, operate and migrate a cluster', async () => {
    const first = await freePortsInARow(6);
    const shell = newShell(`localhost:${first}`);
    const places = [['9192', `${first}`]] as const;
    const output = await type(
      shell,
      `${sectionOf(DEPLOYMENT, 'Several nodes on this machine')}\n${OPERATIONS}`,
      places,
    );
    expect(output.get('kts cluster status')).toMatch(/^3 .* ready /m);

    const port = (id: number) => `127.0.0.1:${first + id - 1}`;
    const file = (id: number) => `${shell.folder}/.local/share/kts/cluster/node-${id}/server.properties`;
    const properties = fs.readFileSync(file(1), 'utf8');
    const [own, controller] = [await freePort(), await freePort()];
    const changes: Substitutions = [
      ['node.id=1', 'node.id=4'],
      ['/node-1/', '/node-4/'],
    ];
    const listeners = `listeners=PLAINTEXT://127.0.0.1:${own},CONTROLLER://127.0.0.1:${controller}`;
    fs.mkdirSync(path.dirname(file(4)));
    fs.writeFileSync(file(4), substitute(properties, changes).replace(/^listeners=.*$/m, listeners));
    const inPlace = `kts shims shims > shims.log; BOOTSTRAP=${port(2)},${port(3)} OLD=1 CONFIG=${file(1)}`;
    await type(shell, ['Prerequisites', 'In place'].map((one) => sectionOf(MIGRATION, one)).join('\n'), [], inPlace);
    const replaced = `BOOTSTRAP=${port(1)},${port(3)} OLD=2 CONFIG=${file(4)} BROKERS=1,3,4`;
    const sections = ['By reassignment', 'Add a node', 'Move the partitions', 'Remove the old node'];
    const gone = await type(shell, sections.map((one) => sectionOf(MIGRATION, one)).join('\n'), [], replaced);
    expect([...gone.values()].at(-1)).toBe('Broker 2 is no longer registered.\n');
    const status = async () => (await shell.type(['kts cluster status']))[0]?.stdout;
    await vi.waitFor(async () => expect(await status()).toMatch(/^2 .* stopped +observer /m), { timeout: 60_000 });
  });
});
