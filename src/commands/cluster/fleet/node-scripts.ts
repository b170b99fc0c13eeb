/**
 * What is done on the host of a node, as POSIX sh. A node is found by the path of its properties file among the words of
 * a process, as Apache Kafka and kts both have it, and never by the name of a program. Answers are lines that begin with
 * a word of their own.
 */

import { shellQuoted } from '../../../console/shell-words.ts';
import type { FleetNode } from './cluster-file.ts';

/**
 * Sets `pid` to that of the node whose properties file is $1, or to nothing. A node that has hidden a secret among its words
 * has them all in one.
 */
const FIND_PID = `
find_pid() {
  pid=
  if [ -d /proc/self ]; then
    for c in $(grep -l -e kafka.Kafka -e server-start /proc/[0-9]*/cmdline 2>/dev/null); do
      p=\${c#/proc/}; p=\${p%/cmdline}
      f=$(tr '\\0' '\\n' <"$c" 2>/dev/null | awk '
        seen { print; exit }
        $0 == "kafka.Kafka" || $0 == "server-start" { seen = 1; next }
        NR == 1 { for (i = 1; i < NF; i++) if ($i == "kafka.Kafka" || $i == "server-start") { print $(i + 1); exit } }')
      case $f in '') continue ;; /*) ;; *) f=$(readlink "/proc/$p/cwd" 2>/dev/null)/$f ;; esac
      if [ "$f" -ef "$1" ]; then pid=$p; return; fi
    done
  else
    pid=$(ps -ww -A -o pid=,command= | awk -v file="$1" '{ for (i = 2; i < NF; i++)
      if (($i == "kafka.Kafka" || $i == "server-start") && $(i + 1) == file) { print $1; exit } }')
  fi
}
`;

/** A process that has ended and was not yet waited for has no words any more. */
const IS_ALIVE = `
is_alive() {
  if [ -d /proc/self ]; then grep -q . "/proc/$pid/cmdline" 2>/dev/null; else kill -0 "$pid" 2>/dev/null; fi
}
`;

function withPid({ file }: FleetNode): string {
  return `${FIND_PID}file=${shellQuoted(file)}\nfind_pid "$file"\n`;
}

/** Answers `pid N`, or `pid -`. */
export function pidScript(node: FleetNode): string {
  return `${withPid(node)}echo "pid \${pid:--}"`;
}

/** Answers `running N`, `started N`, or `failed WHY`. */
export function startScript(node: FleetNode): string {
  const logs = shellQuoted(node.logs);
  return `${withPid(node)}
if [ -n "$pid" ]; then echo "running $pid"; exit; fi
if [ ! -r "$file" ]; then echo "failed there is no $file"; exit; fi
mkdir -p ${logs} && cd ${shellQuoted(node.home)} || { echo "failed ${logs} cannot be used"; exit; }
said=$(LOG_DIR=${logs} tool server-start -daemon "$file" 2>&1 >/dev/null) || { echo "failed \${said:-it could not be started}" | tr '\\n' ' '; exit; }
for turn in 1 2 3 4 5 6 7 8 9 10; do
  find_pid "$file"
  [ -n "$pid" ] && break
  sleep 0.3 2>/dev/null || sleep 1
done
if [ -n "$pid" ]; then echo "started $pid"; else echo "failed it has ended at once"; fi`;
}

export interface StopWords {
  readonly seconds: number;
  readonly isKill: boolean;
}

/** Answers `stopped N`, `killed N`, `still N` when the time is over, `failed WHY`, or `absent`. */
export function stopScript(node: FleetNode, { seconds, isKill }: StopWords): string {
  return `${withPid(node)}${IS_ALIVE}
[ -n "$pid" ] || { echo absent; exit; }
said=$(kill -${isKill ? 'KILL' : 'TERM'} "$pid" 2>&1) || { echo "failed pid $pid: \${said:-it takes no signal}"; exit; }
end=$(($(date +%s) + ${seconds}))
while is_alive; do
  [ "$(date +%s)" -ge "$end" ] && { echo "still $pid"; exit; }
  sleep 0.1 2>/dev/null || sleep 1
done
echo "${isKill ? 'killed' : 'stopped'} $pid"`;
}

/** Prints the end of the node's log, and what comes, until the input of the script ends. */
export function logScript(node: FleetNode, lines: number, follows: boolean): string {
  const log = shellQuoted(`${node.logs}/server.log`);
  const start = `[ -r ${log} ] || { echo there is no ${log} >&2; exit 3; }\n`;
  if (!follows) return `${start}tail -n ${lines} ${log}`;
  return `${start}tail -n ${lines} -F ${log} 2>/dev/null &\ncat >/dev/null; kill $!`;
}
