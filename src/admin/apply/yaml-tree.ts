/**
 * Parses YAML into a tree of strings with line numbers. Scalars are never converted, so a 64-bit number keeps its digits
 * and a topic may be called `no`. The nesting and the expansion of aliases are bounded.
 */

import {
  type AliasEvent,
  EVENT_ID,
  type Event,
  getScalarValue,
  type MappingEvent,
  SCALAR_STYLE,
  type ScalarEvent,
  type SequenceEvent,
} from 'js-yaml';
import { excerpt } from '../../base/excerpt.ts';
import { countText } from '../../base/plural.ts';
import { fileError, type Position } from './file-error.ts';
import { MAX_NESTING, nestingError, parseYamlEvents, type YamlEvents } from './yaml-events.ts';

export const MAX_EXPANDED_LENGTH = 32 << 20;
export const MAX_EXPANDED_ITEMS = 2_000_000;

/** The offset of a part that an event does not have. */
const ABSENT = -1;
/** The tags that do not convert their node. yq writes `!!merge` before a merge key. */
const NEUTRAL_TAG = /^!(?:!(?:str|seq|map|merge)|<tag:yaml\.org,2002:(?:str|seq|map)>)?$/;
const ITEM_LINE = /^ *-(?!\S)/gm;

export interface YamlEntry {
  /** The position of the key. */
  readonly at: Position;
  readonly value: YamlNode;
}

export type YamlNode = { readonly at: Position } & (
  | { readonly kind: 'null' }
  | { readonly kind: 'text'; readonly text: string }
  | { readonly kind: 'list'; readonly items: readonly YamlNode[] }
  | { readonly kind: 'map'; readonly entries: ReadonlyMap<string, YamlEntry> }
);

type NodeEvent = ScalarEvent | SequenceEvent | MappingEvent;

interface Anchor {
  readonly node: YamlNode;
  readonly length: number;
  readonly items: number;
}

/** Finds the lines of offsets that are given in ascending order. The nodes of one line share their position. */
class LineCursor {
  at: Position;
  readonly #source: string;
  readonly #lineBreak = /\r\n?|\n/g;
  #nextLineStart = 0;

  constructor(source: string, file: string) {
    this.#source = source;
    this.at = { file, line: 0 };
    this.moveTo(0);
  }

  moveTo(offset: number): Position {
    let { line } = this.at;
    for (; this.#nextLineStart <= offset; line++) {
      this.#nextLineStart = this.#lineBreak.test(this.#source) ? this.#lineBreak.lastIndex : Number.POSITIVE_INFINITY;
    }
    if (line !== this.at.line) this.at = { file: this.at.file, line };
    return this.at;
  }

  /** Moves to the next line that matches `pattern`, which must have the flags `g` and `m`. */
  moveToNext(pattern: RegExp): Position {
    pattern.lastIndex = this.#nextLineStart;
    const match = pattern.exec(this.#source);
    return this.moveTo(match?.index ?? this.#source.length);
  }
}

class TreeBuilder {
  readonly #source: string;
  readonly #events: readonly Event[];
  readonly #lines: LineCursor;
  readonly #anchors = new Map<string, Anchor>();
  /** The index of the next event. The first event starts the document. */
  #next = 1;
  /** The length of the text and the number of list items and keys so far, with aliases expanded. */
  #length = 0;
  #items = 0;

  constructor({ source, events }: YamlEvents, file: string) {
    this.#source = source;
    this.#events = events;
    this.#lines = new LineCursor(source, file);
  }

  document(): YamlNode {
    if (this.#events.length === 0) return { kind: 'null', at: this.#lines.at };
    const root = this.#node(0);
    if (this.#next + 1 === this.#events.length) return root;
    throw fileError(this.#lines.moveToNext(/^(?:---|\.\.\.)/gm), 'the file has more than one YAML document');
  }

  #node(depth: number): YamlNode {
    const event = this.#events[this.#next++] as NodeEvent | AliasEvent;
    const start = event.type === EVENT_ID.SCALAR ? event.valueStart : 'start' in event ? event.start : ABSENT;
    const at = this.#lines.moveTo(Math.max(start, event.anchorStart));
    const name = event.anchorStart === ABSENT ? undefined : this.#source.slice(event.anchorStart, event.anchorEnd);
    if (event.type === EVENT_ID.ALIAS) return this.#resolve(name ?? '', at);
    this.#checkTag(event);
    const length = this.#length;
    const items = this.#items;
    const node = this.#convert(event, at, depth);
    // The anchor is defined only after its node is complete, which rules out cycles.
    if (name !== undefined)
      this.#anchors.set(name, { node, length: this.#length - length, items: this.#items - items });
    return node;
  }

  #checkTag({ tagStart, tagEnd }: NodeEvent): void {
    const tag = tagStart === ABSENT ? undefined : this.#source.slice(tagStart, tagEnd);
    if (tag === undefined || NEUTRAL_TAG.test(tag)) return;
    const at = new LineCursor(this.#source, this.#lines.at.file).moveTo(tagStart);
    throw fileError(at, `invalid YAML: unknown tag ${excerpt(tag)}`, 'quote a value that starts with !');
  }

  #resolve(name: string, at: Position): YamlNode {
    const anchor = this.#anchors.get(name);
    if (anchor === undefined) {
      const message = `the alias *${excerpt(name)} has no complete anchor before it`;
      throw fileError(at, message, 'quote a value that starts with *');
    }
    this.#length += anchor.length;
    this.#items += anchor.items;
    if (this.#length <= MAX_EXPANDED_LENGTH && this.#items <= MAX_EXPANDED_ITEMS) return anchor.node;
    const limit =
      this.#items > MAX_EXPANDED_ITEMS
        ? `${countText(MAX_EXPANDED_ITEMS)} list items and keys`
        : `${MAX_EXPANDED_LENGTH >> 20} MiB`;
    throw fileError(at, `aliases expand the file beyond the limit of ${limit}`);
  }

  #convert(event: NodeEvent, at: Position, depth: number): YamlNode {
    if (event.type === EVENT_ID.SCALAR) {
      const text = getScalarValue(this.#source, event);
      this.#length += text.length;
      const isNull = event.style === SCALAR_STYLE.PLAIN && (text === '' || text === '~' || text === 'null');
      return isNull ? { kind: 'null', at } : { kind: 'text', at, text };
    }
    if (depth >= MAX_NESTING) throw nestingError(at);
    if (event.type === EVENT_ID.SEQUENCE) return { kind: 'list', at, items: this.#list(event, depth + 1) };
    return { kind: 'map', at, entries: merged(this.#map(depth + 1)) };
  }

  /** Counts the next item of the current collection, or else skips the event that ends the collection. */
  #hasItem(): boolean {
    const hasItem = this.#events[this.#next]?.type !== EVENT_ID.POP;
    if (hasItem) this.#items++;
    else this.#next++;
    return hasItem;
  }

  #list({ start }: SequenceEvent, depth: number): YamlNode[] {
    const items: YamlNode[] = [];
    while (this.#hasItem()) {
      const event = this.#events[this.#next] as Event;
      // An empty item has no offset, so its line is that of the next dash.
      const isEmpty = event.type === EVENT_ID.SCALAR && event.valueStart === ABSENT;
      if (isEmpty && items.length > 0 && this.#source[start] === '-') this.#lines.moveToNext(ITEM_LINE);
      items.push(this.#node(depth));
    }
    return items;
  }

  #map(depth: number): Map<string, YamlEntry> {
    const entries = new Map<string, YamlEntry>();
    while (this.#hasItem()) {
      const key = this.#node(depth);
      if (key.kind !== 'text') throw fileError(key.at, 'a key must be text');
      if (entries.has(key.text)) throw fileError(key.at, `duplicate key '${excerpt(key.text)}'`);
      entries.set(key.text, { at: key.at, value: this.#node(depth) });
    }
    return entries;
  }
}

/** Applies YAML's merge key: the map's own keys take precedence, and then those of the earlier merged maps. */
function merged(entries: Map<string, YamlEntry>): Map<string, YamlEntry> {
  const merge = entries.get('<<');
  if (merge === undefined) return entries;
  entries.delete('<<');
  for (const base of merge.value.kind === 'list' ? merge.value.items : [merge.value]) {
    if (base.kind !== 'map') throw fileError(merge.at, '<< takes a map or a list of maps');
    for (const [key, entry] of base.entries) if (!entries.has(key)) entries.set(key, entry);
  }
  return entries;
}

/** `file` is the name for error messages. */
export function parseYamlTree(text: string, file: string): YamlNode {
  return new TreeBuilder(parseYamlEvents(text, file), file).document();
}
