/**
 * Makes a cluster on its hosts: looks at each, writes the file that describes it, then the properties of each node, and
 * formats its directory. Given again, it goes on with what is missing.
 */
import { posix } from 'node:path';
import { EXIT, KtsError } from '../../../base/kts-error.ts';
import type { CommandContext } from '../../../console/command.ts';
import { shellQuoted } from '../../../console/shell-words.ts';
import { hasController, propertiesText } from '../layout.ts';
import type { Fleet, FleetNode } from './cluster-file.ts';
import { outcomeLine, unreachedOutcome } from './fleet-nodes.ts';
import { failureHint, mapConcurrently, runOnHost } from './host-shell.ts';
import { fleetProperties, quorumOf } from './plan-fleet.ts';

const PATIENCE_MS = 60_000;
const FILE_END = 'KTS_END_OF_FILE';

/** Finds kts, or else Apache Kafka in its usual locations. Older macOS has no `readlink -f`. */
const LOOK = `echo "home $HOME"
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
    failureHint(reason, node) ?? 'nothing was made; ssh options stand in --ssh, or in your ssh configuration';
  return new KtsError(`${node.host}: cannot be reached: ${reason}`, { hint, exitCode: EXIT.unreachable });
}

function answersOf(lines: readonly string[]): ReadonlyMap<string, string> {
  return new Map(lines.map((line) => [line.slice(0, line.indexOf(' ')), line.slice(line.indexOf(' ') + 1)]));
}

/** The node with the paths that its host tells. */
async function settled(context: CommandContext, node: FleetNode): Promise<FleetNode> {
  const { lines, failure: unreached } = await runOnHost(context, node, LOOK, { timeoutMs: PATIENCE_MS });
  if (unreached !== undefined) throw unreachedError(node, unreached);
  const answers = answersOf(lines);
  const run = answers.get('run');
  if (run === undefined) {
    throw new KtsError(`${node.host}: there is neither ${node.run} nor Apache Kafka`, {
      hint: 'npm install -g kts there, or say where it is: --run /opt/kafka',
      exitCode: EXIT.notFound,
    });
  }
  const home = node.home.replace(/^~(?=\/|$)/, answers.get('home') ?? '~');
  const at = { home, file: posix.join(home, 'server.properties'), data: posix.join(home, 'data') };
  return { ...node, ...at, run, logs: posix.join(home, 'logs') };
}

export async function settledFleet(context: CommandContext, fleet: Fleet, limit: number): Promise<Fleet> {
  return { ...fleet, nodes: await mapConcurrently(fleet.nodes, limit, (node) => settled(context, node)) };
}

/** Answers `formatted`, `kept` where that was done before, or `failed WHY`. */
function makeScript(node: FleetNode, fleet: Fleet, overrides: ReadonlyMap<string, string>): string {
  const { clusterId = '' } = fleet;
  const properties = fleetProperties(node, fleet.nodes, overrides);
  const quorum = hasController(node.roles) ? ` --initial-controllers ${shellQuoted(quorumOf(fleet))}` : '';
  return `file=${shellQuoted(node.file)}
data=${shellQuoted(properties.get('log.dirs') ?? node.data)}
is=$(sed -n 's/^cluster\\.id=//p' "$data/meta.properties" 2>/dev/null | tr -d '\\r')
if [ "$is" = ${shellQuoted(clusterId)} ]; then echo kept; exit; fi
if [ -n "$is" ]; then echo "failed $data belongs to cluster $is"; exit; fi
said=$(mkdir -p ${shellQuoted(node.home)} 2>&1) || { echo "failed $said"; exit; }
if [ ! -e "$file" ]; then (umask 077; cat >"$file") <<'${FILE_END}'
${propertiesText(properties)}${FILE_END}
fi
said=$(tool storage format --cluster-id ${shellQuoted(clusterId)} --config "$file"${quorum} 2>&1) &&
  { echo formatted; exit; }
echo "failed $(echo "$said" | tail -n 2 | tr '\\n' ' ')"`;
}

export interface MadeNode {
  readonly node: FleetNode;
  readonly exitCode: number;
  readonly text: string;
}

export async function makeNode(
  context: CommandContext,
  node: FleetNode,
  fleet: Fleet,
  overrides: ReadonlyMap<string, string>,
): Promise<MadeNode> {
  const script = makeScript(node, fleet, overrides);
  const { lines, failure: unreached } = await runOnHost(context, node, script, { timeoutMs: PATIENCE_MS });
  const where = `${node.host}: node ${node.id}`;
  if (unreached !== undefined) {
    return { node, exitCode: EXIT.unreachable, text: outcomeLine(unreachedOutcome(node, unreached)) };
  }
  const answer = lines.at(-1) ?? 'failed: the host reported no result';
  if (answer === 'kept') return { node, exitCode: EXIT.ok, text: `${where} was made before, in ${node.home}` };
  if (answer === 'formatted') return { node, exitCode: EXIT.ok, text: `${where} is ready in ${node.home}` };
  return { node, exitCode: EXIT.failed, text: `${where} ${answer.trim()}` };
}
