/**
 * Runs shell scripts on the hosts of a cluster: through the system's ssh, or directly on this machine. Scripts are POSIX
 * sh and are sent on standard input, so neither the user's login shell nor its quoting rules matter.
 *
 * A script counts as run only if the host confirms it. The host prints a marker when the shell starts, when the login
 * profile has been read, and when the script has finished. The exit code of ssh is never trusted, because a profile that
 * calls `exit` or a dropped connection can produce any code, including 0.
 */

import { EXIT } from '../../../base/kts-error.ts';
import { randomHex } from '../../../base/random-hex.ts';
import { shellQuoted } from '../../../base/shell-words.ts';
import type { CommandContext } from '../../../cli/command.ts';
import { programPaths } from '../../../runtime/node/node-children.ts';
import { runLineProgram } from '../../../runtime/process/line-program.ts';
import { type FleetNode, LOCAL_HOST } from './inventory.ts';

const CONNECT_SECONDS = 10;
/** These follow the user's options, which therefore win: ssh uses the first value given for each option. */
const SSH_OPTIONS = [
  '-T',
  ...['-o', 'BatchMode=yes'],
  ...['-o', `ConnectTimeout=${CONNECT_SECONDS}`],
  ...['-o', 'ServerAliveInterval=5'],
  ...['-o', 'ServerAliveCountMax=3'],
];

export interface RunOptions {
  readonly timeoutMs?: number;
  /** Receives each line as it arrives. Without this callback, the lines of standard output are collected. */
  readonly onLine?: (line: string, stream: 'out' | 'err') => void;
  /** Keeps Ctrl-C from interrupting the script. */
  readonly isDetached?: boolean;
  /** Leaves the script's standard input open, so that the script can detect when this process exits. */
  readonly keepsInput?: boolean;
}

export interface HostResult {
  /** The exit code of the script. */
  readonly exitCode: number;
  readonly lines: readonly string[];
  /** Why the host did not confirm that the script finished. Undefined if it did. */
  readonly failure: string | undefined;
}

type Stage = 'connecting' | 'profile' | 'script' | 'done';

const PROFILE_FAILURE = 'the login profile ended the shell before the command could run';

function isLocal(node: Pick<FleetNode, 'host'>): boolean {
  return node.host === LOCAL_HOST;
}

/** `command` keeps an error in a profile, such as a missing file or bash syntax, from ending a POSIX shell. */
const READ_PROFILES = `{ [ -r /etc/profile ] && command . /etc/profile; [ -r ~/.profile ] && command . ~/.profile; } >/dev/null 2>&1 </dev/null
set +eu`;

/**
 * Wraps a script so that it has the user's login environment, and the function `tool` for running Kafka's tools. The shell
 * reads the whole block before running it, so a truncated script does not run and no command can consume the rest of it.
 */
function wrapScript(node: FleetNode, script: string, marker: string, keepsInput: boolean): string {
  const { node: program, args } = programPaths();
  const setup = isLocal(node)
    ? `kts() { ${[program, ...args].map((word) => shellQuoted(word)).join(' ')} "$@"; }`
    : READ_PROFILES;
  const path = node.path === undefined ? '' : `PATH=${shellQuoted(node.path)}:$PATH\n`;
  return `{
echo ${marker}profile
${setup}
${path}unset KTS_STRICT
run=${shellQuoted(node.run)}
is_kafka() { case $run in */*) [ -d "$run" ] ;; *) false ;; esac; }
tool() {
  name=$1; shift
  if is_kafka; then "$run/bin/kafka-$name.sh" "$@"; else "$run" "$name" "$@"; fi
}
echo ${marker}script; echo ${marker}script >&2
(eval ${shellQuoted(script)})${keepsInput ? '' : ' </dev/null'}
echo ${marker}done $?
exit
}
`;
}

/** Separates a script's output from the markers, and from the banners that a login prints before them. */
class HostOutput {
  readonly #marker: string;
  readonly #onLine: RunOptions['onLine'];
  readonly #lines: string[] = [];
  /** Lines that may explain a failure. */
  readonly #errors: string[] = [];
  #stage: Stage = 'connecting';
  /** The two streams are not ordered relative to each other, so standard error has a marker of its own. */
  #isStderrFromScript = false;
  #exitCode: number = EXIT.failed;

  constructor(marker: string, onLine: RunOptions['onLine']) {
    this.#marker = marker;
    this.#onLine = onLine;
  }

  /** A marker can follow text that has no final newline. */
  stdout(line: string): void {
    const at = line.indexOf(this.#marker);
    if (at !== 0) this.#text(at < 0 ? line : line.slice(0, at));
    if (at < 0) return;
    const [stage, exitCode] = line.slice(at + this.#marker.length).split(' ');
    if (stage === 'profile' || stage === 'script') this.#stage = stage;
    if (stage === 'done' && /^\d+$/.test(exitCode ?? '')) {
      this.#stage = stage;
      this.#exitCode = Number(exitCode);
    }
  }

  stderr(line: string): void {
    if (line.includes(this.#marker)) {
      this.#isStderrFromScript = true;
      this.#errors.length = 0;
    } else if (this.#isStderrFromScript && this.#onLine !== undefined) this.#onLine(line, 'err');
    else this.#errors.push(line);
  }

  #text(line: string): void {
    if (this.#stage === 'connecting') this.#errors.push(line);
    else if (this.#stage === 'profile') return;
    else if (this.#onLine === undefined) this.#lines.push(line);
    else this.#onLine(line, 'out');
  }

  result(wasTimedOut: boolean): HostResult {
    if (this.#stage === 'done') return { exitCode: this.#exitCode, lines: this.#lines, failure: undefined };
    const failure = wasTimedOut ? 'timed out waiting for a response' : this.#failure();
    return { exitCode: EXIT.unreachable, lines: this.#lines, failure };
  }

  #failure(): string {
    const last = this.#errors
      .findLast((line) => !/^(?:Warning: Permanently added|\*\*|Pseudo-terminal|\s*$)/.test(line))
      ?.replace(/^ssh: /, '')
      .trim();
    if (this.#stage === 'connecting') return last ?? 'the connection closed before a shell started';
    if (this.#stage === 'profile') return PROFILE_FAILURE;
    return `the connection closed before the command finished${last === undefined ? '' : ` (${last})`}`;
  }
}

function commandOf(node: FleetNode): readonly [string, readonly string[]] {
  if (isLocal(node)) return ['sh', ['-s']];
  const login = node.user === undefined ? [] : ['-l', node.user];
  return ['ssh', [...node.ssh, ...SSH_OPTIONS, ...login, '--', node.host, 'sh', '-s']];
}

export async function runOnHost(
  context: Pick<CommandContext, 'env' | 'runtime'>,
  node: FleetNode,
  script: string,
  { timeoutMs, onLine, isDetached = false, keepsInput = false }: RunOptions = {},
): Promise<HostResult> {
  // The marker is random so that no log line or command output can contain it.
  const marker = `kts-${randomHex(context.runtime.random, 8)}-`;
  const output = new HostOutput(marker, onLine);
  const [file, args] = commandOf(node);
  try {
    const { wasTimedOut } = await runLineProgram(file, args, {
      env: context.env,
      input: wrapScript(node, script, marker, keepsInput),
      keepsInput,
      isDetached,
      ...(timeoutMs === undefined ? {} : { timeoutMs }),
      onOut: (line) => output.stdout(line),
      onErr: (line) => output.stderr(line),
    });
    return output.result(wasTimedOut);
  } catch (error) {
    const isMissing = (error as NodeJS.ErrnoException).code === 'ENOENT';
    const failure = isMissing ? `${file} is not installed on this machine` : (error as Error).message;
    return { exitCode: EXIT.unreachable, lines: [], failure };
  }
}

/** Suggests a fix for the common reasons why a script could not run on a host. */
export function failureHint(failure: string, node: FleetNode): string | undefined {
  const target = node.user === undefined ? node.host : `${node.user}@${node.host}`;
  if (/Permission denied/.test(failure)) return `install your key with: ssh-copy-id ${target}`;
  if (/[Hh]ost key verification/.test(failure)) return `verify and accept the host key with: ssh ${target}`;
  if (failure === PROFILE_FAILURE) return 'use exit and exec in ~/.profile and /etc/profile only in interactive shells';
  return undefined;
}
