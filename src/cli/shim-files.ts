/**
 * Generates scripts that are named like Kafka's and run kts in strict mode. They use only shell built-ins and absolute
 * paths, because programs call them over ssh with an empty PATH.
 */

import { singleQuoted } from '../base/shell-words.ts';
import {
  CONNECT_DISTRIBUTED_CLASS,
  CONNECT_STANDALONE_CLASS,
  FLUME_CLASS,
  MIRROR_MAKER_CLASS,
  NODE_CLASS,
  PREFERRED_ELECTION_CLASS,
} from './java-classes.ts';
import { CONFLUENT_SCRIPTS } from './schemas/confluent-classes.ts';

/** Marks the scripts that kts has written, so that other scripts are not overwritten. */
export const SHIM_MARK = 'written by `kts shims`';

export interface ShimPaths {
  readonly node: string;
  /** The arguments with which `node` runs kts. The last one is the path of bin/kts.js. */
  readonly args: readonly string[];
  /** A link to `node` named `java`, because programs that look for a broker process search for that name. */
  readonly java: string;
  /** Environment variables that the scripts set in addition to KTS_STRICT. */
  readonly env: Readonly<Record<string, string>>;
}

export interface ShimFile {
  readonly name: string;
  readonly text: string;
}

/** The command that runs kts, for use in a script. */
export function ktsCommand({ node, args }: ShimPaths): string {
  return [node, ...args].map(singleQuoted).join(' ');
}

/** The first lines of every script. */
export function scriptHead(paths: ShimPaths): string {
  const lines = Object.entries({ KTS_STRICT: '1', ...paths.env }).map(
    ([name, value]) => `${name}=${singleQuoted(value)}`,
  );
  const names = ['KTS_STRICT', ...Object.keys(paths.env)].join(' ');
  return `#!/bin/sh\n# Runs kts in place of Kafka's script. This file is ${SHIM_MARK}; run that again instead of editing it.\n${lines.join('\n')}\nexport ${names}\n`;
}

/** Sets `$here` to the directory of the running script, as Kafka's scripts do. */
export const FOLDER = `here=\${0%/*}
[ "$here" = "$0" ] && here=.
`;
const LOG_DIR = `: "\${LOG_DIR:=$here/../logs}"
export LOG_DIR
`;

/** Returns a script that starts a node. If its first argument is `-daemon`, the node runs in the background. */
export function nodeScript(paths: ShimPaths, { className, tool }: { className: string; tool: string }): string {
  const node = `${paths.args.map(singleQuoted).join(' ')} ${className} "$@"`;
  return `${scriptHead(paths)}${FOLDER}${LOG_DIR}[ "$1" = -daemon ] && exec ${ktsCommand(paths)} ${tool} "$@"
[ -x ${singleQuoted(paths.java)} ] && exec ${singleQuoted(paths.java)} ${node}
exec ${singleQuoted(paths.node)} ${node}
`;
}

function runClass(paths: ShimPaths, nodes: ReadonlyMap<string, string>): string {
  const cases = [...nodes].map(([name, script]) => `  ${name}) shift; exec "$here/${script}.sh" $daemon "$@" ;;\n`);
  return `${scriptHead(paths)}${FOLDER}daemon=
while :; do
  case "$1" in
    -name) shift 2 || shift ;;
    -loggc) shift ;;
    -daemon) daemon=-daemon; shift ;;
    *) break ;;
  esac
done
if [ $# -eq 0 ]; then
  echo "USAGE: $0 [-daemon] [-name servicename] [-loggc] classname [opts]"
  exit 1
fi
case "$1" in
${cases.join('')}esac
exec ${ktsCommand(paths)} "$@"
`;
}

/** Like Flume's script, this reads `flume-env.sh` from the `--conf` directory. That file may use bash syntax. */
function flumeScript(paths: ShimPaths): string {
  return `${scriptHead(paths)}settings=/dev/null
previous=
for argument in "$@"; do
  case "$previous" in
    -c | --conf) [ -f "$argument/flume-env.sh" ] && settings=$argument/flume-env.sh ;;
  esac
  previous=$argument
done
shell=/bin/sh
[ -x /bin/bash ] && shell=/bin/bash
exec "$shell" -c '. "$0"; export JAVA_OPTS; exec "$@"' "$settings" ${ktsCommand(paths)} ${FLUME_CLASS} "$@"
`;
}

/** Scripts that Kafka 4 does not have. */
export interface OtherScripts {
  /** The scripts by name, without `.sh`. */
  readonly scripts: ReadonlyMap<string, string>;
  /** The script that runs a node of each class. */
  readonly nodes: ReadonlyMap<string, string>;
}

/** Returns all scripts. `tools` holds the Kafka tools that kts implements, without `kafka-` and `.sh`. */
export function shimFiles(tools: readonly string[], paths: ShimPaths, others: OtherScripts): ShimFile[] {
  const head = scriptHead(paths);
  const kts = ktsCommand(paths);
  const scripts = new Map<string, string>();
  for (const tool of tools) scripts.set(`kafka-${tool}`, `${head}exec ${kts} ${tool} "$@"\n`);
  if (tools.includes('leader-election')) {
    scripts.set('kafka-preferred-replica-election', `${head}exec ${kts} ${PREFERRED_ELECTION_CLASS} "$@"\n`);
  }
  scripts.set('kafka-server-start', nodeScript(paths, { className: NODE_CLASS, tool: 'server-start' }));
  scripts.set('schema-registry-start', `${head}${FOLDER}${LOG_DIR}exec ${kts} schema-registry "$@"\n`);
  for (const [name, className] of [
    ['connect-distributed', CONNECT_DISTRIBUTED_CLASS],
    ['connect-standalone', CONNECT_STANDALONE_CLASS],
    ['connect-mirror-maker', MIRROR_MAKER_CLASS],
  ] as const) {
    scripts.set(name, `${head}${FOLDER}${LOG_DIR}exec ${kts} ${className} "$@"\n`);
  }
  for (const { name, tool, option, className } of CONFLUENT_SCRIPTS) {
    const withOwnClass = `case " $* " in *" ${option}"[\\ =]*) exec ${kts} ${tool} "$@" ;; esac`;
    scripts.set(name, `${head}${withOwnClass}\nexec ${kts} ${tool} ${option} ${className} "$@"\n`);
  }
  scripts.set('kafka-run-class', runClass(paths, new Map([[NODE_CLASS, 'kafka-server-start'], ...others.nodes])));
  const files = [...scripts, ...others.scripts]
    .sort(([a], [b]) => (a < b ? -1 : 1))
    .flatMap(([name, text]) => [
      { name: `${name}.sh`, text },
      { name, text },
    ]);
  files.push({ name: 'flume-ng', text: flumeScript(paths) });
  // The arguments follow `--`, because options such as -ml use the syntax of Java's jps.
  return [...files, { name: 'jps', text: `${head}exec ${kts} jps -- "$@"\n` }];
}
