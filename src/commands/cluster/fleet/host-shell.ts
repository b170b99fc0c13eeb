/**
 * Runs shell scripts on the hosts of a cluster, through the system's ssh, or without it on this machine. A script is
 * POSIX sh and comes through the standard input, so that neither the login shell nor quotation marks matter.
 */
import { EXIT } from '../../../base/kts-error.ts';
import type { CommandContext } from '../../../console/command.ts';
import { shellQuoted } from '../../../console/shell-words.ts';
import { runLineProgram } from '../../../runtime/line-program.ts';
import { programPaths } from '../../../runtime/node/node-children.ts';
import { type FleetNode, HERE } from './cluster-file.ts';

/** Printed first by every script: what comes before it is the host's greeting, and without it ssh has failed. */
const HERE_MARK = '@@kts@@';
const CONNECT_SECONDS = 10;
/** The user's own options stand before these, because ssh takes the first value of each. */
const SSH_OPTIONS = [
  '-T',
  ...['-o', 'BatchMode=yes'],
  ...['-o', `ConnectTimeout=${CONNECT_SECONDS}`],
  ...['-o', 'ServerAliveInterval=5'],
  ...['-o', 'ServerAliveCountMax=3'],
];

export interface HostRun {
  readonly timeoutMs?: number;
  /** Called with each line as it comes; otherwise the lines are collected. */
  readonly onLine?: (line: string, stream: 'out' | 'err') => void;
  /** The script is not interrupted by Ctrl-C. */
  readonly isApart?: boolean;
  /** The script reads its input, which ends with this process. */
  readonly keepsInput?: boolean;
}

export interface HostAnswer {
  /** The exit code of the script. */
  readonly exitCode: number;
  readonly lines: readonly string[];
  /** Why the host could not be reached; undefined when the script has run. */
  readonly unreached: string | undefined;
}

export function isHere(node: Pick<FleetNode, 'host'>): boolean {
  return node.host === HERE;
}

/** Gives the script the PATH that the user has after a login, and the command `tool` for Kafka's tools. */
function prelude(node: FleetNode): string {
  const { node: program, script } = programPaths();
  const profile = isHere(node)
    ? `kts() { ${shellQuoted(program)} ${shellQuoted(script)} "$@"; }`
    : '{ [ -r /etc/profile ] && . /etc/profile; [ -r ~/.profile ] && . ~/.profile; } >/dev/null 2>&1 </dev/null';
  const path = node.path === undefined ? '' : `PATH=${shellQuoted(node.path)}:$PATH\n`;
  return `echo ${HERE_MARK}
${profile}
${path}unset KTS_STRICT
run=${shellQuoted(node.run)}
is_kafka() { case $run in */*) [ -d "$run" ] ;; *) false ;; esac; }
tool() {
  name=$1; shift
  if is_kafka; then "$run/bin/kafka-$name.sh" "$@"; else "$run" "$name" "$@"; fi
}
`;
}

function reasonOf(errors: readonly string[], wasTimedOut: boolean): string {
  if (wasTimedOut) return 'it did not answer in time';
  const told = errors.filter((line) => !/^(?:Warning: Permanently added|\*\*|Pseudo-terminal)/.test(line));
  return (told.at(-1) ?? 'ssh has failed').replace(/^ssh: /, '').trim();
}

function commandOf(node: FleetNode): readonly [string, readonly string[]] {
  if (isHere(node)) return ['sh', ['-s']];
  const login = node.user === undefined ? [] : ['-l', node.user];
  return ['ssh', [...node.ssh, ...SSH_OPTIONS, ...login, '--', node.host, 'sh', '-s']];
}

/** The script runs as one block, so that its commands cannot read the rest of it. */
export async function runOnHost(
  context: CommandContext,
  node: FleetNode,
  script: string,
  options: HostRun = {},
): Promise<HostAnswer> {
  const lines: string[] = [];
  const errors: string[] = [];
  let isThere = false;
  const onOut = (line: string): void => {
    if (line === HERE_MARK) isThere = true;
    else if (!isThere) errors.push(line);
    else if (options.onLine === undefined) lines.push(line);
    else options.onLine(line, 'out');
  };
  const onErr = (line: string): void => {
    if (isThere && options.onLine !== undefined) options.onLine(line, 'err');
    else errors.push(line);
  };
  const [file, words] = commandOf(node);
  const input = options.keepsInput ? '' : ' </dev/null';
  try {
    const { exitCode, wasTimedOut } = await runLineProgram(file, words, {
      env: context.env,
      input: `${prelude(node)}{\n${script}\n}${input}\nexit\n`,
      keepsInput: options.keepsInput ?? false,
      isApart: options.isApart ?? false,
      ...(options.timeoutMs === undefined ? {} : { timeoutMs: options.timeoutMs }),
      onOut,
      onErr,
    });
    const unreached = !isThere || wasTimedOut ? reasonOf(errors, wasTimedOut) : undefined;
    return { exitCode: unreached === undefined ? (exitCode ?? EXIT.failed) : EXIT.unreachable, lines, unreached };
  } catch (error) {
    const isAbsent = (error as NodeJS.ErrnoException).code === 'ENOENT';
    const unreached = isAbsent ? `there is no ${file} on this machine` : (error as Error).message;
    return { exitCode: EXIT.unreachable, lines, unreached };
  }
}

/** What to do about a host that ssh does not reach. */
export function unreachedHint(reason: string, node: FleetNode): string | undefined {
  const target = node.user === undefined ? node.host : `${node.user}@${node.host}`;
  if (/Permission denied/.test(reason)) return `give it your key: ssh-copy-id ${target}`;
  if (/[Hh]ost key verification/.test(reason)) return `look at its key once, and accept it: ssh ${target}`;
  return undefined;
}

/** Several at once, but no more than `limit`. The results come in the order of the items. */
export async function eachOf<Item, Result>(
  items: readonly Item[],
  limit: number,
  work: (item: Item) => Promise<Result>,
): Promise<Result[]> {
  const results: Result[] = [];
  let next = 0;
  const one = async (): Promise<void> => {
    for (let at = next++; at < items.length; at = next++) results[at] = await work(items[at] as Item);
  };
  await Promise.all(Array.from({ length: Math.min(limit, items.length) }, one));
  return results;
}
