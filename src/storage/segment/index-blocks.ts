/**
 * A cache of index file blocks, shared by all indexes. A binary search ends with many reads of the same block, and a
 * consumer that follows a log keeps returning to the same blocks.
 */
const BLOCK_BYTES = 4096;
const MAX_BLOCKS = 32;

/** Entries `first` to `first + count` of an index. */
export class IndexBlock {
  readonly bytes = Buffer.allocUnsafeSlow(BLOCK_BYTES);
  owner: object | null = null;
  first = 0;
  count = 0;

  holds(owner: object, index: number): boolean {
    return this.owner === owner && index >= this.first && index < this.first + this.count;
  }
}

const blocks: IndexBlock[] = [];
let loads = 0;

export function findBlock(owner: object, index: number): IndexBlock | null {
  for (const block of blocks) if (block.holds(owner, index)) return block;
  return null;
}

/** Evicts the least recently loaded block and returns it. It has no owner until the caller fills it. */
export function freeBlock(): IndexBlock {
  const at = loads++ % MAX_BLOCKS;
  if (at === blocks.length) blocks.push(new IndexBlock());
  const block = blocks[at] as IndexBlock;
  block.owner = null;
  return block;
}

/** Invalidates the cached blocks of an index whose file is changing. */
export function forgetBlocks(owner: object): void {
  for (const block of blocks) if (block.owner === owner) block.owner = null;
}
