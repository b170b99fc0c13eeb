/**
 * Collects the facts for `kts cluster doctor`, with one script that inspects a node and one that tests connectivity.
 */

import { withoutBrackets } from '../../../base/address-text.ts';
import { shellQuoted } from '../../../base/shell-words.ts';
import type { CommandContext } from '../../../cli/command.ts';
import { parseProperties } from '../../../config/sources/properties.ts';
import { runOnHost } from './host-shell.ts';
import type { FleetNode } from './inventory.ts';
import { pidScript } from './node-scripts.ts';

const SCRIPT_TIMEOUT_MS = 30_000;
const CONNECT_SECONDS = 3;

export interface DiskFacts {
  readonly directory: string;
  readonly totalKib: number;
  readonly freeKib: number;
  /** From the directory's meta.properties. Undefined if the directory is not formatted. */
  readonly clusterId: string | undefined;
  readonly nodeId: string | undefined;
}

export interface NodeFacts {
  readonly node: FleetNode;
  /** Why the host could not be queried. If this is set, the other fields are meaningless. */
  readonly unreached: string | undefined;
  readonly pid: number | undefined;
  /** The identity, listener and directory keys of the node's server.properties. Undefined if the file is missing. */
  readonly properties: ReadonlyMap<string, string> | undefined;
  readonly disks: readonly DiskFacts[];
  /** The node's open file limit. */
  readonly openFiles: number;
  /** How far the host's clock is ahead of this machine's. `clockErrorMs` is the margin of error. */
  readonly clockAheadMs: number;
  readonly clockErrorMs: number;
  /** Whether kts or Apache Kafka exists at the location given in the inventory. */
  readonly hasProgram: boolean;
}

const KEYS = 'node\\.id|broker\\.id|process\\.roles|listeners|advertised\\.listeners|log\\.dirs?|controller\\.[a-z.]*';

/** Prints one `keyword value` line per fact. */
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

const FACT_PARSERS: Readonly<Record<string, (facts: Collected, value: string) => void>> = {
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
    if (Object.hasOwn(FACT_PARSERS, word)) FACT_PARSERS[word]?.(facts, line.slice(at + 1));
  }
  return facts;
}

export async function factsOf(context: Pick<CommandContext, 'env' | 'runtime'>, node: FleetNode): Promise<NodeFacts> {
  const { clock } = context.runtime;
  // The script prints the host's time first, so that time lies between now and the arrival of the first line.
  const beforeMs = clock.nowMs();
  let firstLineMs = 0;
  const lines: string[] = [];
  const result = await runOnHost(context, node, factsScript(node), {
    timeoutMs: SCRIPT_TIMEOUT_MS,
    onLine: (line, stream) => {
      firstLineMs ||= clock.nowMs();
      if (stream === 'out') lines.push(line);
    },
  });
  const { timeMs, roundingMs, failure, hasFile, properties, disks, ...facts } = collect(lines);
  const errorMs = (firstLineMs - beforeMs) / 2;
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
  /** Undefined if the host has neither bash nor nc. */
  readonly isReached: boolean | undefined;
}

/** Tests each address with bash or nc, whichever the host has. Not every nc has the option -z. */
function tryScript(addresses: readonly string[]): string {
  const pairs = addresses.map((address) => {
    const at = address.lastIndexOf(':');
    return `try ${shellQuoted(withoutBrackets(address.slice(0, at)))} ${address.slice(at + 1)}`;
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

/** Tests whether the host of one node can connect to the addresses of other nodes. */
export async function tryAddresses(
  context: Pick<CommandContext, 'env' | 'runtime'>,
  from: FleetNode,
  targets: readonly { readonly to: FleetNode; readonly address: string }[],
): Promise<{ readonly tried: TriedAddress[]; readonly failure: string | undefined }> {
  if (targets.length === 0) return { tried: [], failure: undefined };
  const script = tryScript(targets.map(({ address }) => address));
  const timeoutMs = SCRIPT_TIMEOUT_MS + targets.length * CONNECT_SECONDS * 1000;
  const { lines, failure } = await runOnHost(context, from, script, { timeoutMs });
  const tried = targets.map(({ to, address }, at) => {
    const word = lines[at];
    return { from, to, address, isReached: word === 'reached' ? true : word === 'closed' ? false : undefined };
  });
  return { tried, failure };
}
