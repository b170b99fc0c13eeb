/**
 * Assigns modules to chunks, so that programs share one copy of the code and each still loads few files.
 *
 * A scenario is the set of modules that are loaded once an entry point or a dynamic import has run. Modules that belong
 * to the same scenarios form a chunk. Two chunks are then merged if the file that some scenarios save outweighs the
 * code that others load needlessly. A chunk imports only chunks that belong to all of its scenarios, and to more, so
 * chunks never form a cycle.
 */

export interface Module {
  readonly bytes: number;
  readonly imports: readonly string[];
  readonly dynamicImports: readonly string[];
  /** Loading it has an effect or a high cost, so only the scenarios that need it may load it. */
  readonly isPinned: boolean;
}

export interface ModuleGraph {
  readonly modules: ReadonlyMap<string, Module>;
  readonly entries: readonly string[];
  /** The scenarios whose start time matters, each as the entry points and dynamic imports that it runs. */
  readonly frequent: readonly (readonly string[])[];
}

interface Chunk {
  readonly modules: string[];
  /** One bit per scenario. */
  scenarios: bigint;
  bytes: number;
  isPinned: boolean;
  readonly imports: Set<Chunk>;
}

/** Loading one more file takes about as long as loading this much more source code. */
const FILE_COST_BYTES = 24_000;
/** A frequent scenario counts as this many others. */
const FREQUENT_WEIGHT = 200;
/** The ratios of saving to cost that successive passes require, so that the best merges come first. */
const PASSES = [64, 16, 8, 4, 2, 1.4, 1, 1];

function staticClosure({ modules }: ModuleGraph, start: string): Set<string> {
  const found = new Set([start]);
  for (const id of found) for (const imported of modules.get(id)!.imports) found.add(imported);
  return found;
}

/** Returns the modules that are certain to be loaded after each entry point and dynamic import. */
function findScenarios(graph: ModuleGraph): Map<string, Set<string>> {
  const closures = new Map<string, Set<string>>();
  const closureOf = (id: string) => closures.get(id) ?? closures.set(id, staticClosure(graph, id)).get(id)!;
  const loaded = new Map(graph.entries.map((id) => [id, closureOf(id)]));
  const pending = new Set(graph.entries);
  for (const importer of pending) {
    pending.delete(importer);
    for (const target of new Set([...closureOf(importer)].flatMap((id) => graph.modules.get(id)!.dynamicImports))) {
      const previous = loaded.get(target);
      const viaImporter = loaded.get(importer)!.union(closureOf(target));
      const certain = previous?.intersection(viaImporter) ?? viaImporter;
      if (certain.size === previous?.size) continue;
      loaded.set(target, certain);
      pending.add(target);
    }
  }
  return loaded;
}

function initialChunks({ modules }: ModuleGraph, scenarios: readonly Set<string>[]): Set<Chunk> {
  const bits = new Map<string, bigint>();
  for (const [index, ids] of scenarios.entries()) {
    for (const id of ids) bits.set(id, (bits.get(id) ?? 0n) | (1n << BigInt(index)));
  }
  const chunkOf = new Map<string, Chunk>();
  for (const [own, ids] of Map.groupBy([...bits.keys()].sort(), (id) => bits.get(id)!)) {
    const bytes = ids.reduce((sum, id) => sum + modules.get(id)!.bytes, 0);
    const isPinned = ids.some((id) => modules.get(id)!.isPinned);
    const chunk = { modules: ids, scenarios: own, bytes, isPinned, imports: new Set<Chunk>() };
    for (const id of ids) chunkOf.set(id, chunk);
  }
  for (const [id, chunk] of chunkOf) {
    for (const imported of modules.get(id)!.imports) chunk.imports.add(chunkOf.get(imported)!);
  }
  return new Set(chunkOf.values());
}

/** Whether the scenarios of `other` can also load `chunk`, without loading any further chunk. */
function canJoin(chunk: Chunk, other: Chunk): boolean {
  const covers = ({ scenarios }: Chunk) => (scenarios & other.scenarios) === other.scenarios;
  if (covers(chunk)) return true;
  if (chunk.isPinned) return false;
  for (const imported of chunk.imports) if (imported !== chunk && !covers(imported)) return false;
  return true;
}

function merge(chunks: Set<Chunk>, kept: Chunk, removed: Chunk): void {
  chunks.delete(removed);
  kept.modules.push(...removed.modules);
  kept.scenarios |= removed.scenarios;
  kept.bytes += removed.bytes;
  kept.isPinned ||= removed.isPinned;
  for (const imported of removed.imports) kept.imports.add(imported);
  for (const { imports } of chunks) if (imports.delete(removed)) imports.add(kept);
  // Two chunks with the same scenarios could import each other.
  const twin = chunks.values().find((chunk) => chunk !== kept && chunk.scenarios === kept.scenarios);
  if (twin !== undefined) merge(chunks, kept, twin);
}

function countBits(bits: bigint): number {
  let count = 0;
  for (let rest = bits; rest > 0n; rest >>= 30n) {
    for (let word = Number(BigInt.asUintN(30, rest)); word > 0; word &= word - 1) count++;
  }
  return count;
}

/** Returns the modules of each chunk. */
export function planChunks(graph: ModuleGraph): string[][] {
  const loaded = findScenarios(graph);
  const unknown = graph.frequent.flat().find((id) => !loaded.has(id));
  if (unknown !== undefined) throw new Error(`${unknown} is neither an entry point nor imported dynamically`);
  const frequent = graph.frequent.map((ids) => new Set(ids.flatMap((id) => [...loaded.get(id)!])));
  const chunks = initialChunks(graph, [...frequent, ...loaded.values()]);
  const weight = (bits: bigint) => countBits(bits) + FREQUENT_WEIGHT * countBits(BigInt.asUintN(frequent.length, bits));
  const benefit = (a: Chunk, b: Chunk): number => {
    const both = a.scenarios & b.scenarios;
    if (a === b || both === 0n || !canJoin(a, b) || !canJoin(b, a)) return 0;
    const cost = a.bytes * weight(b.scenarios ^ both) + b.bytes * weight(a.scenarios ^ both);
    return (FILE_COST_BYTES * weight(both)) / cost;
  };
  for (const required of PASSES) {
    for (const chunk of chunks) {
      let best: { other: Chunk; ratio: number } | undefined;
      for (const other of chunks) {
        const ratio = benefit(chunk, other);
        if (ratio > (best?.ratio ?? required)) best = { other, ratio };
      }
      if (best !== undefined) merge(chunks, best.other, chunk);
    }
  }
  return [...chunks].map(({ modules }) => modules);
}
