/**
 * Sets up the nodes of a cluster on their hosts: inspects each host, writes each node's properties file, and formats
 * its log directory. Running it again completes an interrupted setup.
 */
import { posix } from 'node:path';
import { EXIT, KtsError } from '../../../base/kts-error.ts';
import { mapConcurrently } from '../../../base/map-concurrently.ts';
import { shellQuoted } from '../../../base/shell-words.ts';
import type { CommandContext } from '../../../cli/command.ts';
import { hasController, propertiesText } from '../layout.ts';
import { outcomeLine, unreachedOutcome } from './fleet-nodes.ts';
import { failureHint, runOnHost } from './host-shell.ts';
import type { Fleet, FleetNode } from './inventory.ts';
import { fleetProperties, quorumOf } from './plan-fleet.ts';

const SCRIPT_TIMEOUT_MS = 60_000;
const FILE_END = 'KTS_END_OF_FILE';

/** Finds kts, or else Apache Kafka in its usual locations. Older macOS has no `readlink -f`. */
const INSPECT_SCRIPT = `echo "home $HOME"
if command -v "$run" >/dev/null || is_kafka; then echo "run $run"; exit; fi
script=$(command -v kafka-server-start.sh)
while [ -L "$script" ]; do
  link=$(readlink "$script") || break
  case $link in /*) script=$link ;; *) script=$(dirname "$script")/$link ;; esac
done
for d in \${script:+"$(cd -P "$(dirname "$script")/.." && pwd)"} "$KAFKA_HOME" /opt/kafka /usr/local/kafka ~/kafka /opt/kafka_*; do
  if [ -n "$d" ] && [ -x "$d/bin/kafka-server-start.sh" ]; then echo "run $d"; exit; fi
done`;

function unreachedError(node: FleetNode, reason: string): KtsError {
  const hint =
    failureHint(reason, node) ?? 'nothing was created; set ssh options with --ssh or in your ssh configuration';
  return new KtsError(`${node.host}: cannot be reached: ${reason}`, { hint, exitCode: EXIT.unreachable });
}

function parseKeywordLines(lines: readonly string[]): ReadonlyMap<string, string> {
  return new Map(lines.map((line) => [line.slice(0, line.indexOf(' ')), line.slice(line.indexOf(' ') + 1)]));
}

/** Resolves the node's home directory and the location of kts or Kafka on its host. */
async function resolveNode(context: CommandContext, node: FleetNode): Promise<FleetNode> {
  const { lines, failure: unreached } = await runOnHost(context, node, INSPECT_SCRIPT, {
    timeoutMs: SCRIPT_TIMEOUT_MS,
  });
  if (unreached !== undefined) throw unreachedError(node, unreached);
  const values = parseKeywordLines(lines);
  const run = values.get('run');
  if (run === undefined) {
    throw new KtsError(`${node.host}: found neither ${node.run} nor Apache Kafka`, {
      hint: 'install kts or Apache Kafka on the host, or give its path, for example --run /opt/kafka',
      exitCode: EXIT.notFound,
    });
  }
  const home = node.home.replace(/^~(?=\/|$)/, values.get('home') ?? '~');
  const at = { home, file: posix.join(home, 'server.properties'), data: posix.join(home, 'data') };
  return { ...node, ...at, run, logs: posix.join(home, 'logs') };
}

export async function resolveFleet(context: CommandContext, fleet: Fleet, limit: number): Promise<Fleet> {
  return { ...fleet, nodes: await mapConcurrently(fleet.nodes, (node) => resolveNode(context, node), limit) };
}

/** Reports `formatted`, `kept` if the node was already formatted, or `failed REASON`. */
function setupScript(node: FleetNode, fleet: Fleet, overrides: ReadonlyMap<string, string>): string {
  const { clusterId = '' } = fleet;
  const properties = fleetProperties(node, fleet.nodes, overrides);
  const quorum = hasController(node.roles) ? ` --initial-controllers ${shellQuoted(quorumOf(fleet))}` : '';
  return `file=${shellQuoted(node.file)}
data=${shellQuoted(properties.get('log.dirs') ?? node.data)}
current=$(sed -n 's/^cluster\\.id=//p' "$data/meta.properties" 2>/dev/null | tr -d '\\r')
if [ "$current" = ${shellQuoted(clusterId)} ]; then echo kept; exit; fi
if [ -n "$current" ]; then echo "failed $data belongs to cluster $current"; exit; fi
output=$(mkdir -p ${shellQuoted(node.home)} 2>&1) || { echo "failed $output"; exit; }
if [ ! -e "$file" ]; then (umask 077; cat >"$file") <<'${FILE_END}'
${propertiesText(properties)}${FILE_END}
fi
output=$(tool storage format --cluster-id ${shellQuoted(clusterId)} --config "$file"${quorum} 2>&1) &&
  { echo formatted; exit; }
echo "failed $(echo "$output" | tail -n 2 | tr '\\n' ' ')"`;
}

export interface SetupResult {
  readonly node: FleetNode;
  readonly exitCode: number;
  readonly text: string;
}

export async function setUpNode(
  context: CommandContext,
  node: FleetNode,
  fleet: Fleet,
  overrides: ReadonlyMap<string, string>,
): Promise<SetupResult> {
  const script = setupScript(node, fleet, overrides);
  const { lines, failure: unreached } = await runOnHost(context, node, script, { timeoutMs: SCRIPT_TIMEOUT_MS });
  const where = `${node.host}: node ${node.id}`;
  if (unreached !== undefined) {
    return { node, exitCode: EXIT.unreachable, text: outcomeLine(unreachedOutcome(node, unreached)) };
  }
  const lastLine = lines.at(-1) ?? 'failed: the host reported no result';
  if (lastLine === 'kept') return { node, exitCode: EXIT.ok, text: `${where} already exists in ${node.home}` };
  if (lastLine === 'formatted') return { node, exitCode: EXIT.ok, text: `${where} is ready in ${node.home}` };
  return { node, exitCode: EXIT.failed, text: `${where} ${lastLine.trim()}` };
}
