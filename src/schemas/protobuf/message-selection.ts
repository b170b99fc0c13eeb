/**
 * Finds the message that a record's indexes name. Writers count differently: a map field or a group implies a nested
 * message, which writers that use generated code count at its place in the file, and writers that parse `.proto` text
 * do not count. If that leaves several messages, only one that declares every field of the payload can be chosen.
 */
import { BoundedMap } from '../../base/maps.ts';
import { AmbiguousMessageError, listed, SchemaDataError } from '../errors.ts';
import { isMessage, type Linker, type MessageType } from './linker.ts';
import { type FileNode, type MessageNode, qualified, type Scope } from './syntax.ts';
import { declaresAllFields } from './wire.ts';

/** Each candidate costs one pass over the payload. */
const MAX_CANDIDATES = 16;
const MAX_CACHED_PATHS = 1_000;

const isDeclared = (type: MessageType): boolean => !type.isMapEntry && !type.isGroup;

interface Candidates {
  readonly types: readonly MessageType[];
  /** The message to use if the payload does not decide. */
  readonly fallback: MessageType | undefined;
}

export class MessageSelector {
  readonly #messages: readonly MessageType[];
  readonly #linker: Linker;
  readonly #source: FileNode | undefined;
  readonly #cache = new BoundedMap<string, Candidates>(MAX_CACHED_PATHS);

  /** `source` is the file as it was written. A registry's stored text has lost that order of declarations. */
  constructor(messages: readonly MessageType[], linker: Linker, source: FileNode | undefined) {
    this.#messages = messages;
    this.#linker = linker;
    this.#source = source;
  }

  /** Without a payload, the indexes are taken as kts writes them. */
  select(indexes: readonly number[], payload: Buffer | undefined): MessageType {
    const first = this.#messages[0];
    if (indexes.length === 1 && indexes[0] === 0 && first !== undefined) return first;
    if (payload === undefined) return this.#at(indexes);
    const key = indexes.join();
    let candidates = this.#cache.get(key);
    if (candidates === undefined) {
      candidates = this.#candidates(indexes);
      this.#cache.set(key, candidates);
    }
    const { types, fallback } = candidates;
    if (types.length <= 1) return types[0] ?? this.#at(indexes);
    const fitting = types.length > MAX_CANDIDATES ? [] : types.filter((type) => declaresAllFields(type, payload));
    const chosen = fitting.length === 1 ? fitting[0] : fallback;
    if (chosen !== undefined) return chosen;
    const names = listed((fitting.length > 1 ? fitting : types).map(({ fullName }) => fullName));
    throw new AmbiguousMessageError(`the message indexes [${indexes.join(', ')}] can mean any of ${names}`);
  }

  #at(indexes: readonly number[]): MessageType {
    const type = this.#walk(indexes, (nested) => nested);
    if (type !== undefined) return type;
    throw new SchemaDataError(`the schema has no message at the indexes [${indexes.join(', ')}]`);
  }

  #candidates(indexes: readonly number[]): Candidates {
    const literal = this.#walk(indexes, (nested) => nested);
    const uncounted = this.#walk(indexes, (nested) => nested.filter(isDeclared));
    const { types: counted, passesGroup } =
      this.#source === undefined ? this.#inAnyOrder(indexes) : this.#inSourceOrder(indexes, this.#source);
    const types = [...new Set([literal, uncounted, ...counted].flatMap((type) => type ?? []))].filter(isDeclared);
    // Confluent's format defines the indexes by the registered text, in which only groups have no defined position.
    const isDefined = this.#source === undefined && !passesGroup && literal !== undefined && isDeclared(literal);
    return { types, fallback: isDefined ? literal : undefined };
  }

  #walk(indexes: readonly number[], counted: (nested: readonly MessageType[]) => readonly MessageType[]) {
    let type: MessageType | undefined;
    for (const index of indexes.length === 0 ? [0] : indexes) {
      type = counted(type?.nested ?? this.#messages)[index];
      if (type === undefined) return undefined;
    }
    return type;
  }

  #inSourceOrder(indexes: readonly number[], source: FileNode) {
    let scope: Scope | undefined = source;
    let name = source.package;
    for (const index of indexes) {
      const node: MessageNode | undefined = scope?.declarations?.[index];
      name = qualified(name, node?.name ?? '');
      scope = node;
    }
    const type = scope && this.#linker.types.get(name);
    return { types: type !== undefined && isMessage(type) ? [type] : [], passesGroup: false };
  }

  /** Any of the implied messages of a scope may have preceded a declared one. */
  #inAnyOrder(indexes: readonly number[]) {
    let scopes: readonly (readonly MessageType[])[] = [this.#messages];
    let types: MessageType[] = [];
    let passesGroup = false;
    for (const index of indexes) {
      types = scopes.flatMap((nested) => {
        const declared = nested.filter(isDeclared);
        const implied = nested.filter(({ node, isGroup, isMapEntry }) => isGroup || (isMapEntry && node.isImplied));
        passesGroup ||= nested.some(({ isGroup }) => isGroup);
        const written = nested.length - declared.length - implied.length;
        if (index < 0 || implied.length === 0) return nested[index] ?? [];
        return declared.slice(Math.max(0, index - implied.length - written), index + 1);
      });
      scopes = types.map(({ nested }) => nested);
    }
    return { types, passesGroup };
  }
}
