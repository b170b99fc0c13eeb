/**
 * The POSIX sh scripts that manage a node on its host. They work with GNU, BusyBox and macOS tools. A node is identified
 * by the path of its properties file in the command line of a process, which works for both Apache Kafka and kts. Each
 * script reports its result as a last line that starts with a keyword.
 */
import { shellQuoted } from '../../../base/shell-words.ts';
import type { FleetNode } from './inventory.ts';

/**
 * Defines `find_pid FILE`, which sets `pid` to the process id of the node that uses the properties file, or to an empty
 * string, and `is_alive`, which tests whether that process still runs.
 *
 * A missing tool must be an error: otherwise it would look like a node that is not running. A node that has redacted a
 * secret in its command line has all arguments in a single string. A zombie has an empty command line, or the state Z.
 */
const PROCESS_FUNCTIONS = `
case $(uname 2>/dev/null) in Darwin|*BSD) has_proc= ;; *) has_proc=$([ -d /proc/self ] && echo yes) ;; esac
for t in awk date grep sleep tr $([ -n "$has_proc" ] && echo readlink || echo ps); do
  command -v $t >/dev/null || { echo "failed $t is not on the PATH of the host"; exit; }
done
find_pid() {
  pid=
  if [ -n "$has_proc" ]; then
    for c in $(grep -l -e kafka.Kafka -e server-start /proc/[0-9]*/cmdline 2>/dev/null); do
      p=\${c#/proc/}; p=\${p%/cmdline}
      f=$(tr '\\0' '\\n' <"$c" 2>/dev/null | awk '
        seen { print; exit }
        $0 == "kafka.Kafka" || $0 == "server-start" { seen = 1; next }
        NR == 1 { for (i = 1; i < NF; i++) if ($i == "kafka.Kafka" || $i == "server-start") { print $(i + 1); exit } }')
      case $f in '') continue ;; /*) ;; *) f=$(readlink "/proc/$p/cwd" 2>/dev/null)/$f ;; esac
      if [ "$f" = "$1" ] || [ "$f" -ef "$1" ]; then pid=$p; return; fi
    done
  else
    all=$(ps -ww -A -o pid= -o command=) || { echo "failed ps cannot list the processes of the host"; exit; }
    pid=$(printf '%s\\n' "$all" |
      awk 'match($0, / (kafka[.]Kafka|server-start) /) { print $1, substr($0, RSTART + RLENGTH) }' |
      while read -r p args; do
        f=\${args%% *}
        if [ "$f" = "\${f#/}" ]; then f=$(lsof -a -p "$p" -d cwd -Fn 2>/dev/null | awk 'sub(/^n/, "")')/$f; fi
        if [ "$args" = "$1" ] || [ "\${args#"$1 "}" != "$args" ] || [ "$f" -ef "$1" ]; then echo "$p"; break; fi
      done)
  fi
}
is_alive() {
  if [ -n "$has_proc" ]; then grep -q . "/proc/$pid/cmdline" 2>/dev/null
  else ps -o stat= -p "$pid" | grep -q '^ *[^Z ]'; fi
}
`;

function withPid({ file }: FleetNode): string {
  return `${PROCESS_FUNCTIONS}file=${shellQuoted(file)}\nfind_pid "$file"\n`;
}

/** Reports `pid N`, `pid -` if the node is not running, or `failed REASON`. */
export function pidScript(node: FleetNode): string {
  return `${withPid(node)}echo "pid \${pid:--}"`;
}

/** Reports `running N`, `started N`, or `failed REASON`. */
export function startScript(node: FleetNode): string {
  const logs = shellQuoted(node.logs);
  return `${withPid(node)}
if [ -n "$pid" ]; then echo "running $pid"; exit; fi
if [ ! -r "$file" ]; then echo "failed $file does not exist or is not readable"; exit; fi
logs=${logs}
mkdir -p "$logs" && cd ${shellQuoted(node.home)} || { echo "failed cannot use the log directory $logs"; exit; }
error=$(LOG_DIR=$logs tool server-start -daemon "$file" 2>&1 >/dev/null) ||
  { echo "failed \${error:-the start script returned an error}" | tr '\\n' ' '; exit; }
for attempt in 1 2 3 4 5 6 7 8 9 10; do
  find_pid "$file"
  [ -n "$pid" ] && break
  sleep 0.3 2>/dev/null || sleep 1
done
if [ -n "$pid" ]; then echo "started $pid"; exit; fi
case $error in
  *"did not start: "*) echo "failed \${error##*did not start: }" ;;
  *) echo "failed the process exited immediately; see the logs in $logs" ;;
esac`;
}

export interface StopSettings {
  /** How long to wait for the process to exit. */
  readonly seconds: number;
  /** Sends SIGKILL instead of SIGTERM. */
  readonly isKill: boolean;
}

/** Reports `stopped N`, `killed N`, `still N` after the timeout, `absent` if it was not running, or `failed REASON`. */
export function stopScript(node: FleetNode, { seconds, isKill }: StopSettings): string {
  return `${withPid(node)}
[ -n "$pid" ] || { echo absent; exit; }
error=$(kill -${isKill ? 'KILL' : 'TERM'} "$pid" 2>&1) || { echo "failed cannot signal pid $pid:" $error; exit; }
end=$(($(date +%s) + ${seconds}))
while is_alive; do
  [ "$(date +%s)" -ge "$end" ] && { echo "still $pid"; exit; }
  sleep 0.1 2>/dev/null || sleep 1
done
echo "${isKill ? 'killed' : 'stopped'} $pid"`;
}

/** Prints the last lines of the node's log. With `follows`, keeps printing until the script's input is closed. */
export function logScript(node: FleetNode, lines: number, follows: boolean): string {
  const log = shellQuoted(`${node.logs}/server.log`);
  const start = `[ -r ${log} ] || { echo ${log} does not exist or is not readable >&2; exit 3; }\n`;
  if (!follows) return `${start}tail -n ${lines} ${log}`;
  return `${start}tail -n ${lines} -F ${log} 2>/dev/null &\ncat >/dev/null; kill $!`;
}
