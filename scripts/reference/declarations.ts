/**
 * Reads the public declarations and their TSDoc from the sources, for the API reference. It relies on the formatter's
 * layout: declarations start in the first column, and their members are indented by two spaces.
 */
import fs from 'node:fs';
import path from 'node:path';

export interface Member {
  readonly name: string;
  readonly doc: string;
  /** The parameter names of a method. Undefined for a property. */
  readonly parameters: readonly string[] | undefined;
  /** The type of a property, or the return type of a method. */
  readonly type: string;
}

export interface Declaration extends Member {
  readonly kind: 'class' | 'function' | 'const' | 'interface' | 'type';
  readonly members: readonly Member[];
}

const DOC = String.raw`(?:/\*\*((?:(?!\*/)[\s\S])*)\*/\n *)?`;
const KIND = '(?:export )?(?:async )?(class|function|const|interface|type) ';
const MEMBER = new RegExp(String.raw`^  ${DOC}(?:(?:override|readonly|async|get) )*(\w+|'[^']+')\??(?=[(<:])`, 'gm');
const REEXPORT = /^export (?:type )?\{([^}]*)\} from '([^']+)'/gm;

/** Returns the exports of an entry point. */
export function exportsOf(file: string): Declaration[] {
  const source = fs.readFileSync(file, 'utf8');
  const own = [...source.matchAll(/^export (?:async )?(?:class|function|const|interface|type) (\w+)/gm)];
  const reexported = [...source.matchAll(REEXPORT)].flatMap(([, list = '', from = '']) =>
    [...list.matchAll(/(?:type )?(\w+)(?: as (\w+))?/g)].map(([, name = '', alias = name]) => {
      return { ...declarationOf(path.join(path.dirname(file), from), name), name: alias };
    }),
  );
  return [...own.map(([, name = '']) => declarationOf(file, name)), ...reexported];
}

/** Finds a declaration in the file, or in the file that it is imported from. Interfaces include inherited members. */
export function declarationOf(file: string, name: string): Declaration {
  const source = fs.readFileSync(file, 'utf8');
  const match = new RegExp(String.raw`^${DOC}${KIND}${name}\b`, 'm').exec(source);
  if (match === null) {
    const from = new RegExp(String.raw`^import [^;]*\b${name}\b[^;]* from '([^']+)'`, 'm').exec(source)?.[1];
    if (from === undefined) throw new Error(`${file} does not declare ${name}`);
    return declarationOf(path.join(path.dirname(file), from), name);
  }
  const kind = match[2] as Declaration['kind'];
  const rest = source.slice(match.index + match[0].length);
  const head = { name, kind, doc: plainText(match[1]), parameters: undefined, type: '', members: [] };
  if (kind === 'function') return { ...head, ...signatureOf(rest) };
  if (kind !== 'class' && kind !== 'interface') return head;
  const body = rest.slice(0, rest.search(/^\}|\{\}$/m));
  const parent = kind === 'interface' ? /^[^{]*?\bextends (\w+)(?:<[\w, ]+>)? (?:\{|$)/.exec(body)?.[1] : undefined;
  const inherited =
    parent === undefined || !isProjectInterface(file, parent) ? [] : declarationOf(file, parent).members;
  const members = [...body.matchAll(MEMBER)].map(({ 0: text, 1: doc, 2: member = '', index }) => {
    return {
      name: member,
      doc: plainText(doc),
      ...signatureOf(body.slice(index + text.length), text.includes('get ')),
    };
  });
  // Of several overloads, the first carries the TSDoc and the last has all parameters.
  const overloads = Map.groupBy([...inherited, ...members], (member) => member.name);
  overloads.delete('constructor');
  const merged = [...overloads.values()].map((list) => ({ ...(list.at(-1) as Member), doc: list[0]?.doc ?? '' }));
  return { ...head, members: merged };
}

function isProjectInterface(file: string, name: string): boolean {
  return !['AsyncDisposable', 'Partial'].includes(name) && declarationOf(file, name).kind === 'interface';
}

function plainText(doc = ''): string {
  return doc
    .replace(/^\s*\* ?/gm, '')
    .replace(/\s+/g, ' ')
    .trim();
}

/** Parses the text that follows a name: `: Type;` or `<T>(parameters): Type {`. */
function signatureOf(text: string, isGetter = false): Pick<Member, 'parameters' | 'type'> {
  const typeOf = (from: string) => plainText(splitTopLevel(from.replace(/^: /, ''), /^(?:;| \{\n| = )/)[0]);
  if (text.startsWith(':')) return { parameters: undefined, type: typeOf(text) };
  const start = text.indexOf('(') + 1;
  const [list = ''] = splitTopLevel(text.slice(start), /^\)/);
  const type = typeOf(text.slice(start + list.length + 1));
  if (isGetter && list === '') return { parameters: undefined, type };
  const parameters = splitTopLevel(list, /^,/)
    .filter((parameter) => parameter.trim() !== '')
    .map(parameterName);
  return { parameters, type };
}

/** An options object is shown as its field names, and an optional parameter gets a question mark. */
function parameterName(parameter: string): string {
  const [declaration = '', fallback] = splitTopLevel(parameter.trim(), /^ = /);
  const [name = '', type = ''] = splitTopLevel(declaration, /^: /);
  const optional = fallback === undefined ? '' : '?';
  if (name === 'source' || name === 'target') return name;
  if (type.endsWith('Client')) return name === 'client' && type === 'OfClient' ? name : 'admin';
  const fields = type.startsWith('{') ? [...type.matchAll(/readonly (\w+)\??:/g)].map(([, field]) => field) : [];
  if (fields.length > 0) return `{ ${fields.join(', ')} }${optional}`;
  return `${plainText(name).replace(', }', ' }')}${optional}`;
}

/** Splits at separators outside of brackets. Stops at an unmatched closing bracket. */
function splitTopLevel(text: string, separator: RegExp): string[] {
  const parts: string[] = [];
  let [depth, start, at] = [0, 0, 0];
  for (; at < text.length && depth >= 0; at++) {
    const found = depth === 0 ? separator.exec(text.slice(at, at + 4))?.[0] : undefined;
    if (found !== undefined) {
      parts.push(text.slice(start, at));
      start = at + found.length;
    }
    const char = text.charAt(at);
    if ('([{<'.includes(char)) depth++;
    else if (')]}>'.includes(char) && text.slice(at - 1, at + 1) !== '=>') depth--;
  }
  return [...parts, text.slice(start, at)];
}
