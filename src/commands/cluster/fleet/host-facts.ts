/** What the host of a node tells of it, for `kts cluster doctor`: one script a node, and one that tries addresses. */
import { parseProperties } from '../../../config/sources/properties.ts';
import type { CommandContext } from '../../../console/command.ts';
import { shellQuoted } from '../../../console/shell-words.ts';
import type { FleetNode } from './cluster-file.ts';
import { runOnHost } from './host-shell.ts';
import { pidScript } from './node-scripts.ts';

const PATIENCE_MS = 30_000;
const CONNECT_SECONDS = 3;

export interface DiskFacts {
  readonly directory: string;
  readonly totalKib: number;
  readonly freeKib: number;
  /** From its meta.properties; undefined where it is not formatted. */
  readonly clusterId: string | undefined;
  readonly nodeId: string | undefined;
}

export interface NodeFacts {
  readonly node: FleetNode;
  /** Why its host cannot be reached; then nothing else is known. */
  readonly unreached: string | undefined;
  readonly pid: number | undefined;
  /** Those keys of its server.properties that say who and where it is; undefined without the file. */
  readonly properties: ReadonlyMap<string, string> | undefined;
  readonly disks: readonly DiskFacts[];
  /** How many files the node may open. */
  readonly openFiles: number;
  /** How far its clock is ahead of this machine's, and how exact that is. */
  readonly clockAheadMs: number;
  readonly clockErrorMs: number;
  /** Whether kts or Apache Kafka is where the cluster file says. */
  readonly hasProgram: boolean;
}

const KEYS = 'node\\.id|broker\\.id|process\\.roles|listeners|advertised\\.listeners|log\\.dirs?|controller\\.[a-z.]*';

/** Answers in lines of a word and its value. */
function factsScript(node: FleetNode): string {
  return `echo "time $(date +%s.%N)"
${pidScript(node)}
if is_kafka; then [ -x "$run/bin/kafka-server-start.sh" ]; else command -v "$run" >/dev/null; fi && echo program yes
if [ -r "/proc/$pid/limits" ]; then echo "files $(awk '/^Max open files/ { print $4 }' "/proc/$pid/limits")"
else echo "files $(ulimit -Hn)"; fi
[ -r "$file" ] || exit
echo "file yes"
grep -E '^[[:space:]]*(${KEYS})[[:space:]]*[=:]' "$file" | sed 's/^/property /'
dirs=$(sed -n 's/^[[:space:]]*log\\.dirs*[[:space:]]*[=:][[:space:]]*//p' "$file" | tail -n 1 | tr -d '\\r')
echo "\${dirs:-/tmp/kafka-logs}" | tr ',' '\\n' | while read -r d; do
  near=$d; while [ ! -e "$near" ] && [ "$near" != / ]; do near=$(dirname "$near"); done
  echo "disk $(df -Pk "$near" | awk 'NR == 2 { for (i = 5; i <= NF; i++) if ($i ~ /%$|^-$/) { print $(i - 3), $(i - 1); exit } }') $d"
  sed -n 's/^cluster\\.id=/cluster /p; s/^node\\.id=/node /p; s/^broker\\.id=/node /p' "$d/meta.properties" 2>/dev/null
done`;
}

interface Collected {
  pid: number | undefined;
  openFiles: number;
  timeMs: number;
  /** How far `timeMs` can be off because the host prints whole seconds. */
  roundingMs: number;
  failure: string | undefined;
  hasFile: boolean;
  hasProgram: boolean;
  readonly properties: string[];
  readonly disks: { directory: string; totalKib: number; freeKib: number; clusterId?: string; nodeId?: string }[];
}

const TAKE: Readonly<Record<string, (facts: Collected, value: string) => void>> = {
  time: (facts, value) => {
    // The date command of BusyBox and macOS does not know %N, and prints it literally or omits it.
    const hasFraction = /^\d+\.\d{9}$/.test(value);
    facts.roundingMs = hasFraction ? 0 : 500;
    facts.timeMs = (hasFraction ? Number(value) : Number.parseInt(value, 10)) * 1000 + facts.roundingMs;
  },
  failed: (facts, value) => {
    facts.failure = value;
  },
  pid: (facts, value) => {
    facts.pid = value === '-' ? undefined : Number(value);
  },
  program: (facts) => {
    facts.hasProgram = true;
  },
  files: (facts, value) => {
    facts.openFiles = /^\d+$/.test(value) ? Number(value) : Number.POSITIVE_INFINITY;
  },
  file: (facts) => {
    facts.hasFile = true;
  },
  property: (facts, value) => {
    facts.properties.push(value);
  },
  disk: (facts, value) => {
    const [total, free, ...directory] = value.split(' ');
    facts.disks.push({ totalKib: Number(total), freeKib: Number(free), directory: directory.join(' ').trim() });
  },
  cluster: (facts, value) => {
    Object.assign(facts.disks.at(-1) ?? {}, { clusterId: value.trim() });
  },
  node: (facts, value) => {
    Object.assign(facts.disks.at(-1) ?? {}, { nodeId: value.trim() });
  },
};

function collect(lines: readonly string[]): Collected {
  const facts: Collected = {
    pid: undefined,
    openFiles: Number.POSITIVE_INFINITY,
    timeMs: Number.NaN,
    roundingMs: 0,
    failure: undefined,
    hasFile: false,
    hasProgram: false,
    properties: [],
    disks: [],
  };
  for (const line of lines) {
    const at = line.indexOf(' ');
    const word = line.slice(0, at);
    if (Object.hasOwn(TAKE, word)) TAKE[word]?.(facts, line.slice(at + 1));
  }
  return facts;
}

export async function factsOf(context: Pick<CommandContext, 'env' | 'runtime'>, node: FleetNode): Promise<NodeFacts> {
  const { clock } = context.runtime;
  // The script tells its time first, before most of the answer; the connection is opened before that.
  const beforeMs = clock.nowMs();
  let heardMs = 0;
  const lines: string[] = [];
  const result = await runOnHost(context, node, factsScript(node), {
    timeoutMs: PATIENCE_MS,
    onLine: (line, stream) => {
      heardMs ||= clock.nowMs();
      if (stream === 'out') lines.push(line);
    },
  });
  const { timeMs, roundingMs, failure, hasFile, properties, disks, ...facts } = collect(lines);
  const errorMs = (heardMs - beforeMs) / 2;
  return {
    node,
    unreached: result.failure ?? failure,
    ...facts,
    properties: hasFile ? parseProperties(Buffer.from(properties.join('\n'))) : undefined,
    disks: disks.map((disk) => ({ clusterId: undefined, nodeId: undefined, ...disk })),
    clockAheadMs: timeMs - (beforeMs + errorMs),
    clockErrorMs: errorMs + roundingMs,
  };
}

export interface TriedAddress {
  readonly from: FleetNode;
  readonly to: FleetNode;
  readonly address: string;
  /** Undefined where the host has nothing to try it with. */
  readonly isReached: boolean | undefined;
}

/** Tests each address with bash or nc, whichever the host has. Not every nc has the option -z. */
function tryScript(addresses: readonly string[]): string {
  const pairs = addresses.map((address) => {
    const at = address.lastIndexOf(':');
    return `try ${shellQuoted(address.slice(0, at).replace(/^\[|\]$/g, ''))} ${address.slice(at + 1)}`;
  });
  return `limit() { if timeout 1 sh -c : 2>/dev/null; then timeout ${CONNECT_SECONDS} "$@"; else "$@"; fi; }
try() {
  if command -v bash >/dev/null; then limit bash -c 'exec 3<>"/dev/tcp/$0/$1"' "$1" "$2" 2>/dev/null
  elif command -v nc >/dev/null; then
    if nc -h 2>&1 | grep -q -e '^[[:space:]]*-z'; then limit nc -z -w ${CONNECT_SECONDS} "$1" "$2"
    elif nc -h 2>&1 | grep -q BusyBox; then limit nc -w ${CONNECT_SECONDS} "$1" "$2" -e true
    else nc -w ${CONNECT_SECONDS} "$1" "$2"; fi >/dev/null 2>&1
  else echo "unknown"; return; fi && echo "reached" || echo "closed"
}
${pairs.join('\n')}`;
}

/** From the host of a node to the addresses of the others. */
export async function tryAddresses(
  context: Pick<CommandContext, 'env' | 'runtime'>,
  from: FleetNode,
  targets: readonly { readonly to: FleetNode; readonly address: string }[],
): Promise<{ readonly tried: TriedAddress[]; readonly failure: string | undefined }> {
  if (targets.length === 0) return { tried: [], failure: undefined };
  const script = tryScript(targets.map(({ address }) => address));
  const timeoutMs = PATIENCE_MS + targets.length * CONNECT_SECONDS * 1000;
  const { lines, failure } = await runOnHost(context, from, script, { timeoutMs });
  const tried = targets.map(({ to, address }, at) => {
    const word = lines[at];
    return { from, to, address, isReached: word === 'reached' ? true : word === 'closed' ? false : undefined };
  });
  return { tried, failure };
}
