/** Installs the files of a release as the manual says, each in an empty directory, and runs the README's examples. */
import fs from 'node:fs';
import path from 'node:path';
import process from 'node:process';
import { ROOT, writeFile } from '../build/files.ts';
import { check, expectMatch, INSTALL_FLAGS, run, work } from '../package-checks/harness.ts';
import type { ImageTool } from './image-tool.ts';

const README = fs.readFileSync(path.join(ROOT, 'README.md'), 'utf8');
const blockOf = (language: string): string => new RegExp(`^\`\`\`${language}\n(.*?)^\`\`\``, 'ms').exec(README)![1]!;

/** Starts a node on a free port, and runs the README's first session against it. */
const SESSION = `set -e
cd "$(mktemp -d)"
: > node.out
kts server-start --port 0 --data-dir data > node.out 2>&1 &
node=$!
trap 'kill $node; wait $node || :; rm -r "$PWD"' EXIT
until grep -q 'listening on' node.out; do kill -0 $node || { cat node.out; exit 1; }; sleep 1; done
export KTS_BOOTSTRAP_SERVER="$(sed -n 's/.*listening on \\([^ ,]*\\).*/\\1/p' node.out)"
${blockOf('console')
  .match(/(?<=^\$ ).*/gm)!
  .join('\n')}`;
const SESSION_OUTPUT = /^Created topic notes\.\nhello\n.*^learners +notes +0 +1 +2 +1 /ms;

const emptyDirectory = (): string => fs.mkdtempSync(path.join(work, 'empty-'));

/** Only the system's own programs and `folders` are on the PATH, so no other kts can run. */
function runSession(...folders: string[]): void {
  const variables = { PATH: [...folders, '/usr/bin', '/bin'].join(':'), XDG_CACHE_HOME: emptyDirectory() };
  expectMatch(run('sh', ['-c', SESSION], work, variables), SESSION_OUTPUT);
}

function projectWith(...packages: string[]): string {
  const project = emptyDirectory();
  writeFile(path.join(project, 'package.json'), '{"private":true}');
  run('npm', ['install', ...INSTALL_FLAGS, ...packages], project);
  return project;
}

export function checkPackages(main: string, client: string, kafkajs: string): void {
  check("the package, installed globally, runs the README's commands", () => {
    const prefix = emptyDirectory();
    run('npm', ['install', '--global', '--prefix', prefix, ...INSTALL_FLAGS, main]);
    runSession(path.join(prefix, 'bin'), path.dirname(process.execPath));
  });
  check("the package and both client packages run the README's program in a project", () => {
    const project = projectWith(`kts@file:${main}`, `kts-client@file:${client}`, kafkajs);
    for (const name of ['kts/client', 'kts-client', 'kafkajs/client.js']) {
      const program = writeFile(path.join(project, 'main.mjs'), blockOf('js').replace('kts/client', name));
      expectMatch(run(process.execPath, [program], project), /^v\n$/);
    }
  });
}

export function checkExecutable(archive: string, wheel: string): void {
  check("the executable runs the README's commands", () => {
    const folder = emptyDirectory();
    run('tar', ['-xzf', archive], folder);
    runSession(path.join(folder, path.basename(archive, '.tar.gz')));
  });
  check("the wheel runs the README's commands, and starts a broker from Python", () => {
    const bin = path.join(emptyDirectory(), 'bin');
    run('python3', ['-m', 'venv', path.dirname(bin)]);
    run(path.join(bin, 'pip'), ['install', '--no-index', wheel]);
    runSession(bin);
    const program = 'import kts\nwith kts.Broker() as broker: print(broker.bootstrap_servers)';
    expectMatch(run(path.join(bin, 'python'), ['-c', program], work, { XDG_CACHE_HOME: emptyDirectory() }), /:\d+$/m);
  });
}

export function checkLicences(target: string, folder: string): void {
  check(`the executable for ${target} has the licences of its browser code, its packages and Node.js`, () => {
    const notices = fs.readFileSync(path.join(folder, 'THIRD-PARTY-NOTICES'), 'utf8');
    expectMatch(notices, /==== preact .*==== @oclif\/core .*==== Node\.js .*Copyright Node\.js/s);
  });
}

export function checkChart(chart: string, image: string): void {
  check(`the chart uses ${image} by default`, () => {
    run('helm', ['lint', chart]);
    const images = new Set(run('helm', ['template', 'kts', chart]).match(/(?<=\bimage: ")[^"]+/g));
    if ([...images].join() !== image) throw new Error(`its images are: ${[...images].join(', ')}`);
  });
}

export function checkImage(tool: ImageTool, image: string): void {
  check("the image runs the README's commands", () => {
    if (tool === 'docker') {
      return expectMatch(run(tool, ['run', '--rm', '--entrypoint', 'sh', image, '-c', SESSION]), SESSION_OUTPUT);
    }
    const container = run(tool, ['from', '--pull-never', image]).trim();
    try {
      expectMatch(run(tool, ['run', container, 'sh', '-c', SESSION]), SESSION_OUTPUT);
    } finally {
      run(tool, ['rm', container]);
    }
  });
}
