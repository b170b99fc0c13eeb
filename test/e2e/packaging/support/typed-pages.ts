/** The commands of a page, and a shell in which they are typed in the order given. */
import { spawn, spawnSync } from 'node:child_process';
import fs from 'node:fs';
import os from 'node:os';
import path from 'node:path';
import process from 'node:process';

const ROOT = path.resolve(import.meta.dirname, '../../../..');
const MARK = '@@@ typed: ';
/** Words with which a command in the middle of a sentence begins. */
const INLINE = /`((?:kts [^`\s]+|kcat|npm|docker|export|kafka-[\w-]+\.sh) [^`]+)`/g;

export interface Typed {
  readonly command: string;
  readonly stdout: string;
  readonly exitCode: number;
}

export function pageText(page: string): string {
  return fs.readFileSync(path.join(ROOT, page), 'utf8');
}

function blocksOf(text: string, languages: RegExp): string[] {
  return [...text.matchAll(/^```(\w*)\n([\s\S]*?)^```/gm)].flatMap(([, language = '', code = '']) =>
    languages.test(language) ? [code] : [],
  );
}

/** Line by line, without the remarks behind them. */
export function commandsOf(text: string): string[] {
  const lines = blocksOf(text, /^(?:sh)?$/).flatMap((block) => block.split('\n'));
  return lines.map((line) => line.replace(/\s+# .*$/, '').trim()).filter((line) => line !== '');
}

/** Returns the commands of the `console` blocks, each with the output that is shown below it. */
export function sessionOf(text: string): { readonly command: string; readonly output: string }[] {
  const entries = blocksOf(text, /^console$/).flatMap((block) => block.split(/^\$ /m).slice(1));
  return entries.map((entry) => {
    const end = entry.indexOf('\n');
    return { command: entry.slice(0, end), output: entry.slice(end + 1) };
  });
}

export function inlineCommandsOf(text: string): string[] {
  const prose = text.replace(/^```[\s\S]*?^```/gm, '').replace(/\s+/g, ' ');
  return [...prose.matchAll(INLINE)].map(([, command = '']) => command);
}

/** The part below a heading, down to the next one. */
export function sectionOf(text: string, heading: string): string {
  const section = text.split(/^#+ /m).find((part) => part.startsWith(`${heading}\n`));
  if (section === undefined) throw new Error(`there is no section "${heading}"`);
  return section;
}

export function propertiesOf(text: string): string {
  return blocksOf(text, /^properties$/).join('\n');
}

/** A home and a folder of its own; `kts` and Kafka's scripts are on the path, and `sleep` is short. */
export class Shell {
  readonly folder: string;
  /** Of the latest commands, together. */
  stderr = '';
  readonly #variables: Readonly<Record<string, string>>;

  /** `KTS_BOOTSTRAP_SERVER` is among them, or commands would go to localhost:9092. */
  constructor(variables: Readonly<Record<'KTS_BOOTSTRAP_SERVER', string>>) {
    this.folder = fs.mkdtempSync(path.join(os.tmpdir(), 'kts-typed-'));
    this.#variables = variables;
    fs.symlinkSync(path.join(ROOT, 'bin'), path.join(this.folder, 'bin'));
    fs.mkdirSync(path.join(this.folder, 'path'));
    fs.symlinkSync(path.join(ROOT, 'bin/kts.js'), path.join(this.folder, 'path/kts'));
  }

  /** One bash for all of them; `prelude` is typed before, and not told. */
  async type(commands: readonly string[], prelude = ''): Promise<Typed[]> {
    const lines = commands.flatMap((command) => [command, `printf '\\n${MARK}%s\\n' $?`]);
    const script = path.join(this.folder, 'typed.sh');
    fs.writeFileSync(script, ['shopt -s expand_aliases', PRELUDE, prelude, `printf '${MARK}\\n'`, ...lines].join('\n'));
    const places = [path.dirname(process.execPath), `${this.folder}/path`, `${this.folder}/shims`, process.env['PATH']];
    const env = {
      HOME: this.folder,
      TMPDIR: os.tmpdir(),
      NODE_COMPILE_CACHE: process.env['NODE_COMPILE_CACHE'],
      PATH: places.join(':'),
      ...this.#variables,
    };
    // Files, not pipes: nodes in the background would keep those open.
    const [out, err] = ['stdout', 'stderr'].map((name) => path.join(this.folder, name)) as [string, string];
    const [outFile, errFile] = [fs.openSync(out, 'w'), fs.openSync(err, 'w')];
    const child = spawn('bash', [script], { cwd: this.folder, env, stdio: ['ignore', outFile, errFile] });
    await new Promise((resolve) => child.once('exit', resolve));
    for (const file of [outFile, errFile]) fs.closeSync(file);
    this.stderr = fs.readFileSync(err, 'utf8');
    const parts = fs.readFileSync(out, 'utf8').split(MARK).slice(1);
    return commands.map((command, i) => {
      const exitCode = Number.parseInt(parts[i + 1] ?? '', 10);
      return { command, exitCode, stdout: (parts[i] ?? '').replace(/^.*\n/, '').replace(/\n$/, '') };
    });
  }

  /** Ends what still runs of it, which has its folder among its words, and removes the folder. */
  close(): void {
    const listed = spawnSync('ps', ['-eo', 'pid=,args='], { encoding: 'utf8' }).stdout.split('\n');
    for (const line of listed.filter((one) => one.includes(this.folder))) {
      try {
        process.kill(Number.parseInt(line, 10), 'SIGKILL');
      } catch {
        // It has ended since.
      }
    }
    fs.rmSync(this.folder, { recursive: true, force: true });
  }
}

const PRELUDE = `
sleep() { command sleep 0.1; }
# What runs until Ctrl-C is stopped once it has printed something.
until_it_prints() {
  exec 3< <(exec "$@")
  local pid=$! line
  read -r line <&3 && echo "$line"
  kill $pid
}
# A node of this folder alone: the script of that name reaches every node of the user.
kafka-server-stop.sh() {
  local pid=$(ps -eo pid=,args= | awk -v file="$HOME/.local/share/kts/cluster/node-$2/server.properties" 'index($0, "kafka.Kafka " file) { print $1 }')
  kill $pid
  while kill -0 $pid 2> /dev/null; do sleep; done
}`;
