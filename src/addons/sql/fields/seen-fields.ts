/** The names of the fields that have been seen in a topic's values, and the kinds of their values. */
import { writtenMoment } from '../../../admin/records/values/moment.ts';
import { numberOf } from '../../../admin/records/values/number.ts';

/** `number` includes strings that hold a number. */
export type FieldKind = 'number' | 'time' | 'text' | 'boolean' | 'object' | 'array';

/** Beyond these limits, as in a map whose keys are ids, a field is assumed to have every name. */
const MAX_CHILDREN = 1_000;
const MAX_NODES = 20_000;
const MAX_DEPTH = 32;

function kindOf(value: unknown): FieldKind {
  if (typeof value === 'object') return Array.isArray(value) ? 'array' : 'object';
  if (typeof value === 'boolean') return 'boolean';
  if (numberOf(value) !== undefined) return 'number';
  return writtenMoment(String(value)) === undefined ? 'text' : 'time';
}

export class SeenFields {
  readonly kinds: Set<FieldKind> = new Set();
  readonly #children = new Map<string, SeenFields>();
  #elements: SeenFields | undefined;
  #isOpen = false;
  readonly #size: { nodes: number };

  constructor(size: { nodes: number } = { nodes: 0 }) {
    this.#size = size;
    size.nodes++;
  }

  /** Returns a tree that accepts every name, for values of which nothing is known. */
  static open(): SeenFields {
    const tree = new SeenFields();
    tree.#isOpen = true;
    return tree;
  }

  /** Whether no record has shown the field. */
  get isAssumed(): boolean {
    return this.#isOpen && this.kinds.size === 0;
  }

  /** The elements of the arrays in this field. */
  get elements(): SeenFields {
    return this.#elements ?? (this.#isOpen ? this : new SeenFields());
  }

  add(value: unknown, depth = 0): void {
    if (value === null || value === undefined) return;
    this.kinds.add(kindOf(value));
    if (typeof value !== 'object') return;
    if (depth === MAX_DEPTH) this.#isOpen = true;
    else if (Array.isArray(value)) {
      this.#elements ??= new SeenFields(this.#size);
      for (const element of value) this.#elements.add(element, depth + 1);
    } else for (const [name, member] of Object.entries(value)) this.#childFor(name)?.add(member, depth + 1);
  }

  #childFor(name: string): SeenFields | undefined {
    if (!this.#children.has(name)) {
      if (this.#children.size >= MAX_CHILDREN || this.#size.nodes >= MAX_NODES) this.#isOpen = true;
      else this.#children.set(name, new SeenFields(this.#size));
    }
    return this.#children.get(name);
  }

  /** Returns a field with its own spelling. As in any SQL, case matters only if it tells two fields apart. */
  child(name: string): readonly [name: string, tree: SeenFields] | undefined {
    const exact = this.#children.get(name);
    if (exact !== undefined) return [name, exact];
    const similar = [...this.#children].filter(([own]) => own.toLowerCase() === name.toLowerCase());
    if (similar.length === 1) return similar[0];
    return this.#isOpen ? [name, SeenFields.open()] : undefined;
  }

  /** Lists the names of all fields outside arrays, with dots between their parts. */
  paths(): string[] {
    return [...this.#children].flatMap(([name, tree]) => [name, ...tree.paths().map((path) => `${name}.${path}`)]);
  }
}
