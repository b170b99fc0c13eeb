/** A table from 32-bit hashes to numbers, outside the heap. It stores no keys, so its user resolves equal hashes. */

const MIN_SLOTS = 64;
const MAX_LOAD = 0.85;
const MIN_LOAD = 0.2;
const LOAD_AFTER_RESIZE = 0.6;

export class HashIndex {
  size = 0;
  /** Open addressing with linear probing. A hash is never 0, which marks a free slot. */
  #hashes = new Uint32Array(MIN_SLOTS);
  #values = new Uint32Array(MIN_SLOTS);

  get allocatedBytes(): number {
    return this.#hashes.byteLength + this.#values.byteLength;
  }

  /** Returns the first value with this hash that matches. */
  find(hash: number, matches: (value: number) => boolean): number | undefined {
    const slot = this.#slotOf(hash, matches);
    return this.#hashes[slot] === 0 ? undefined : this.#values[slot];
  }

  add(hash: number, value: number): void {
    if (++this.size > MAX_LOAD * this.#hashes.length) this.#resize();
    this.#put(hash, value);
  }

  /** The pair must be present. */
  delete(hash: number, value: number): void {
    const hashes = this.#hashes;
    const { length } = hashes;
    let free = this.#slotOf(hash, (other) => other === value);
    // A later pair moves into the gap if its search passes that slot.
    for (let slot = (free + 1) % length; hashes[slot] !== 0; slot = (slot + 1) % length) {
      const home = (hashes[slot] as number) % length;
      if ((slot - home + length) % length < (slot - free + length) % length) continue;
      hashes[free] = hashes[slot] as number;
      this.#values[free] = this.#values[slot] as number;
      free = slot;
    }
    hashes[free] = 0;
    if (--this.size < MIN_LOAD * length && length > MIN_SLOTS) this.#resize();
  }

  /** Returns the slot of the matching pair, or else the free slot at which the search ends. */
  #slotOf(hash: number, matches: (value: number) => boolean): number {
    const hashes = this.#hashes;
    let slot = hash % hashes.length;
    while (hashes[slot] !== 0 && !(hashes[slot] === hash && matches(this.#values[slot] as number))) {
      slot = (slot + 1) % hashes.length;
    }
    return slot;
  }

  #put(hash: number, value: number): void {
    const slot = this.#slotOf(hash, () => false);
    this.#hashes[slot] = hash;
    this.#values[slot] = value;
  }

  #resize(): void {
    const hashes = this.#hashes;
    const values = this.#values;
    const slots = Math.max(MIN_SLOTS, Math.ceil(this.size / LOAD_AFTER_RESIZE));
    this.#hashes = new Uint32Array(slots);
    this.#values = new Uint32Array(slots);
    hashes.forEach((hash, slot) => {
      if (hash !== 0) this.#put(hash, values[slot] as number);
    });
  }
}
