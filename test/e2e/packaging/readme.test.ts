/**
 * Every command of README and MOVING, and of the pages that the README sends to, typed in the order given against nodes of
 * this test. What cannot be typed here is listed with its reason; a command that is new is typed or listed.
 */
import fs from 'node:fs';
import path from 'node:path';
import process from 'node:process';
import { afterAll, describe, expect, it } from 'vitest';
import { startBroker } from '../../../src/entry/index.ts';
import { notesOf } from '../../console/reference-pages.ts';
import { freePort, freePortsInARow } from '../../support/free-port.ts';
import {
  commandsOf,
  inlineCommandsOf,
  pageText,
  propertiesOf,
  Shell,
  sectionOf,
  type Typed,
} from './support/typed-pages.ts';

const README = pageText('README.md');
/** The page of commands, and what people wrote on those of single commands. */
const COMMANDS = [
  pageText('docs/reference/commands.md'),
  ...[
    'tail',
    'export',
    'lag',
    'top',
    'copy',
    'profile',
    'producer-perf-test',
    'configs',
    'dump-log',
    'metadata-shell',
    'shims',
  ].map((name) => notesOf(pageText(`docs/reference/commands/${name}.md`))),
].join('\n');
const NODES = pageText('docs/guides/deployment.md');
const MOVING = pageText('docs/guides/migration.md');

/** By command: why it is not typed, or not as it stands. */
const NOT_TYPED: Readonly<Record<string, string>> = {
  'git clone <this repository> kts': 'the checkout is there',
  'cd kts': 'the shell is in a folder with its bin and README',
  'npm start': 'it installs and builds (test/bin/setup.test.ts); its node is started beforehand',
  'npm start -- --port 9192': 'as npm start; test/commands/server-start/command.test.ts has the option',
  'kcat -b localhost:9092 -L': 'a foreign program; test/e2e/conformance has it',
  'npm install git+https://HOST/PATH/kts.git': 'there is no such host; npm run package:check installs from git',
  'npm install -g --install-links …': 'changes the machine; npm run package:check installs globally into a folder',
  'npm pack': 'builds the package; npm run package:check does it',
  'npm test': 'this is it',
  'docker build -t kts .': 'needs Docker; test/e2e/image has the image without it',
  'docker run -p 9092:9092 -v kts:/var/lib/kts kts': 'needs Docker; test/e2e/image has the image without it',
  'kts dump-log orders --from 10m --grep error':
    'the broker keeps its data in a folder of its own; test/commands/dump-log/default-mode.test.ts has it',
  'ssh host /opt/kafka/bin/kafka-server-stop.sh': 'needs another machine, and reaches every node of the user there',
  'kts cluster init h1 h2 h3': 'needs other hosts; test/commands/fleet.test.ts has them and what follows',
  'kts cluster start': 'as above',
  'kts cluster rolling-restart': 'as above',
  'kts cluster logs --follow': 'as above',
  "kts cluster exec 'df -h | grep data'": 'as above',
  'kts cluster doctor': 'as above',
  'kts shims DIRECTORY': 'the shell has them on its path',
  'npm run drills -- moving': 'needs Java, and minutes',
  'kafka-features.sh --bootstrap-server "$BOOTSTRAP" upgrade --feature kraft.version=1':
    'for a static quorum; this one is dynamic',
};

/** Typed in another way, because they run until Ctrl-C. */
const INSTEAD: Readonly<Record<string, string>> = {
  'kts consumer-groups --describe --watch 2': 'until_it_prints kts consumer-groups --describe --watch 2',
  'kts lag --watch': 'until_it_prints kts lag --watch',
  'kts lag billing --max 1000 || echo behind':
    'kts console-consumer orders --group billing --from-beginning --max-messages 1 && kts lag billing --max 1000 || echo behind',
  'kts console-consumer orders --from 10m --grep error':
    'until_it_prints kts console-consumer orders --from 10m --grep error',
  // The node of this test keeps its data elsewhere.
  'kts metadata-shell tree /image/topics/byName/orders':
    'kts metadata-shell --bootstrap-server localhost:9092 tree /image/topics/byName/orders',
  // The node is a whole one when groups work, too; they need not wait here for members that come later.
  'kts server-start server.properties': [
    'export KTS_BOOTSTRAP_SERVER=localhost:9092; (kts server-start server.properties $SOON > node.log & kts ready',
    'kts topics --create --topic own && echo works | kts console-producer --topic own',
    'kts console-consumer --topic own --group own --from-beginning --max-messages 1 --timeout-ms 10000)',
  ].join(' && '),
};

/** Refused by brokers of kts, as their page says. */
const REFUSED = ['kts acls --add --allow-principal User:alice --producer --topic orders'];

type Places = readonly (readonly [string, string])[];

const closers: (() => Promise<void> | void)[] = [];

afterAll(async () => {
  for (const close of closers) await close();
});

function newShell(server: string): Shell {
  const shell = new Shell({ KTS_BOOTSTRAP_SERVER: server });
  closers.push(() => shell.close());
  return shell;
}

const moved = (text: string, places: Places) =>
  places.reduce((done, [there, here]) => done.replaceAll(there, here), text);

/** What each printed; all that is not refused has to end well. */
async function type(
  shell: Shell,
  text: string,
  places: Places = [],
  prelude = '',
): Promise<ReadonlyMap<string, string>> {
  const commands = commandsOf(text).filter((command) => !(command in NOT_TYPED));
  const lines = commands.map((command) => moved(INSTEAD[command] ?? command, places));
  const typed = await shell.type(lines, prelude);
  const wrong = typed.filter(({ exitCode }, i) => (exitCode !== 0) !== REFUSED.includes(commands[i] as string));
  expect(wrong, shell.stderr).toEqual([]);
  return new Map(commands.map((command, i) => [command, (typed[i] as Typed).stdout]));
}

/** The README's `server.properties`, at ports of this test. */
async function localNode(): Promise<{ readonly places: Places; readonly properties: string }> {
  const places = [
    ['localhost:9092', `localhost:${await freePort()}`],
    ['localhost:9093', `localhost:${await freePort()}`],
  ] as const;
  return { places, properties: moved(propertiesOf(README), places) };
}

it('leaves no command out, and gives no reason for one that is gone', () => {
  const named = [README, COMMANDS, NODES, MOVING].flatMap(commandsOf);
  const inline = [README, MOVING].flatMap(inlineCommandsOf);
  expect(inline.filter((command) => !(command in NOT_TYPED || named.includes(command)))).toEqual([]);
  const reasons = [...Object.keys(NOT_TYPED), ...Object.keys(INSTEAD), ...REFUSED];
  expect(reasons.filter((command) => !named.includes(command) && !inline.includes(command))).toEqual([]);
});

describe.skipIf(process.platform === 'win32').concurrent('typed in the order given', { timeout: 300_000 }, () => {
  it('README and the commands do what they say', async () => {
    const broker = await startBroker();
    closers.push(() => broker.stop());
    const shell = newShell(broker.bootstrapServers);
    const own = await localNode();
    fs.writeFileSync(path.join(shell.folder, 'server.properties'), own.properties);
    const soon = "SOON='--override group.initial.rebalance.delay.ms=0'";
    const told = await type(shell, README, own.places, soon);
    expect(told.get('kts topics --create --topic quickstart --partitions 3')).toBe('Created topic quickstart.\n');
    expect(told.get('kts console-consumer --topic quickstart --group readers --from-beginning --timeout-ms 3000')).toBe(
      README,
    );
    expect(told.get('kts consumer-groups --list')).toBe('readers\n');
    expect(told.get('kts server-start server.properties')).toMatch(/works\n$/);

    const another = await localNode();
    fs.mkdirSync(path.join(shell.folder, 'kafka/config'), { recursive: true });
    const file = moved(another.properties, [['log.dirs=data', 'log.dirs=data2']]);
    fs.writeFileSync(path.join(shell.folder, 'kafka/config/server.properties'), file);
    const more = await type(shell, COMMANDS, [
      ['/opt/kafka/', `${shell.folder}/kafka/`],
      ['localhost:9092', broker.bootstrapServers],
    ]);
    expect(more.get('kts console-consumer orders --from 10m --grep error')).toBe('an error\n');
    expect(more.get('kts profile list')).toBe('*\tstaging\tstaging:9092\t-\t-\n');
    expect(more.get('/opt/kafka/bin/kafka-topics.sh --bootstrap-server localhost:9092 --list')).toContain('orders\n');
  });

  it('several nodes, and MOVING on them', async () => {
    const first = await freePortsInARow(6);
    const shell = newShell(`localhost:${first}`);
    const places = [['9192', `${first}`]] as const;
    const told = await type(shell, NODES, places);
    expect(told.get('kts cluster status')).toMatch(/^3 .* ready /m);

    const port = (id: number) => `127.0.0.1:${first + id - 1}`;
    const file = (id: number) => `${shell.folder}/.local/share/kts/cluster/node-${id}/server.properties`;
    const properties = fs.readFileSync(file(1), 'utf8');
    const [own, controller] = [await freePort(), await freePort()];
    const changes: Places = [
      ['node.id=1', 'node.id=4'],
      ['/node-1/', '/node-4/'],
    ];
    const listeners = `listeners=PLAINTEXT://127.0.0.1:${own},CONTROLLER://127.0.0.1:${controller}`;
    fs.mkdirSync(path.dirname(file(4)));
    fs.writeFileSync(file(4), moved(properties, changes).replace(/^listeners=.*$/m, listeners));
    const inPlace = `kts shims shims > shims.log; BOOTSTRAP=${port(2)},${port(3)} OLD=1 CONFIG=${file(1)}`;
    await type(shell, ['Before', 'In place'].map((one) => sectionOf(MOVING, one)).join('\n'), [], inPlace);
    const replaced = `BOOTSTRAP=${port(1)},${port(3)} OLD=2 CONFIG=${file(4)} BROKERS=1,3,4`;
    const sections = ['A new node joins', 'The partitions move', 'The old node goes'];
    const gone = await type(shell, sections.map((one) => sectionOf(MOVING, one)).join('\n'), [], replaced);
    expect([...gone.values()].at(-1)).toBe('Broker 2 is no longer registered.\n');
    const [status] = await shell.type(['kts cluster status']);
    expect(status?.stdout).toMatch(/^2 .* stopped +observer /m);
  });
});
