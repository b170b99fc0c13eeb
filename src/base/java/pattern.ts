/**
 * Translates Java regular expressions to JavaScript. Most syntax is shared. Constructs that JavaScript would treat as
 * literal characters are translated. Constructs with no equivalent are rejected, because a rule that silently never
 * matches would give clients different principal names than in Kafka.
 */

interface JavaPattern {
  readonly source: string;
  /**
   * Contains `u` if the pattern uses Unicode properties, `v` if it has nested or intersected character classes, and `i`
   * if it starts with `(?i)`.
   */
  readonly flags: string;
}

/** A `\Q…\E` quotation, a named class, any other escape, or a literal character. */
const TOKEN = /\\Q([\s\S]*?)(?:\\E|$)|\\([pP])(?:\{(\w+)\}|(\w))|\\([\s\S])|[\s\S]/y;

interface Token {
  readonly text: string;
  readonly quoted: string | undefined;
  /** `p`, or `P` for a negated property. */
  readonly property: string | undefined;
  readonly name: string;
  readonly escaped: string | undefined;
}

/** Java's POSIX character classes, which cover ASCII only. */
const ASCII_CLASSES: ReadonlyMap<string, string> = new Map([
  ['Lower', 'a-z'],
  ['Upper', 'A-Z'],
  ['Alpha', 'a-zA-Z'],
  ['Digit', '0-9'],
  ['Alnum', 'a-zA-Z0-9'],
  ['XDigit', '0-9a-fA-F'],
  ['Punct', '\\x21-\\x2f\\x3a-\\x40\\x5b-\\x60\\x7b-\\x7e'],
  ['Graph', '\\x21-\\x7e'],
  ['Print', '\\x20-\\x7e'],
  ['Blank', '\\x20\\t'],
  ['Space', '\\x20\\t-\\r'],
]);
const ANCHORS: ReadonlyMap<string, string> = new Map([
  ['A', '^'],
  ['Z', '$'],
  ['z', '$'],
]);
/** Escapes that mean the same in both languages. */
const SHARED = /[dDwWsSbBnrtfxuck0-9]/;

/**
 * Throws a SyntaxError for syntax that only Java supports. The message quotes the pattern, as JavaScript's own errors
 * do.
 */
function translate(text: string): JavaPattern {
  try {
    return new Translation(text).result();
  } catch (error) {
    throw new SyntaxError(`Invalid regular expression: ${text}: ${(error as Error).message}`);
  }
}

/** Compiles a regex that may match any part of a text. Throws a SyntaxError. */
export function javaRegex(text: string, extraFlag: '' | 'g' | 'i' | 'u' = ''): RegExp {
  const { source, flags } = translate(text);
  // `v` implies `u`, and cannot be combined with it.
  return new RegExp(source, flags.replace('v', 'u').includes(extraFlag) ? flags : flags + extraFlag);
}

/** Compiles a regex that must match a whole name. It is compiled alone first, or `a)|(b` would escape the anchors. */
export function wholeNameRegex(text: string, extraFlag?: 'i' | 'u'): RegExp {
  const { source, flags } = javaRegex(text, extraFlag);
  return new RegExp(`^(?:${source})$`, flags);
}

/** Only a leading `(?i)` can become a flag; elsewhere it would apply to part of the pattern. */
const CASE_INSENSITIVE = /^(\^?)\(\?i\)/;

class Translation {
  readonly #text: string;
  readonly #caseFlag: '' | 'i';
  #at = 0;
  #hasProperties = false;
  #hasNested = false;

  constructor(text: string) {
    this.#text = text.replace(CASE_INSENSITIVE, '$1');
    this.#caseFlag = CASE_INSENSITIVE.test(text) ? 'i' : '';
  }

  result(): JavaPattern {
    let source = '';
    while (this.#at < this.#text.length) source += this.#outside(this.#next());
    return { source, flags: `${this.#caseFlag}${this.#hasNested ? 'v' : this.#hasProperties ? 'u' : ''}` };
  }

  #next(): Token {
    TOKEN.lastIndex = this.#at;
    const [text, quoted, property, long, short, escaped] = TOKEN.exec(this.#text) as RegExpExecArray;
    this.#at += (text as string).length;
    return { text: text as string, quoted, property, name: long ?? short ?? '', escaped };
  }

  #outside(token: Token): string {
    const { text, quoted, property, name, escaped } = token;
    if (text === '[') return this.#class();
    if (quoted !== undefined) return [...quoted].map(literal).join('');
    if (property !== undefined) {
      const ascii = ASCII_CLASSES.get(name);
      return ascii === undefined ? this.#property(token) : `[${property === 'P' ? '^' : ''}${ascii}]`;
    }
    if (escaped === undefined) return text;
    return /[A-Za-z0-9]/.test(escaped) ? (ANCHORS.get(escaped) ?? shared(token)) : literal(escaped);
  }

  #property({ property, name }: Token): string {
    this.#hasProperties = true;
    return `\\${property}{${name.replace(/^Is/, '')}}`;
  }

  /** Translates a character class after its opening bracket. A leading `^` negates the whole class. */
  #class(): string {
    const start = this.#text.startsWith('^', this.#at) ? '[^' : '[';
    this.#at += start.length - 1;
    const members = this.#members();
    this.#at++;
    return `${start}${members}]`;
  }

  /**
   * Translates up to the closing bracket. `&&` follows Java's actual behaviour, which differs from its documentation.
   */
  #members(): string {
    let members = '';
    for (;;) {
      const rest = this.#text.slice(this.#at, this.#at + 3);
      if (rest === '') throw new SyntaxError('unclosed character class');
      if (rest.startsWith(']') && members !== '') return members;
      if (!rest.startsWith('&&')) members += this.#member(this.#next());
      else {
        this.#at += 2;
        const others = this.#intersecting();
        if (members === '' || others === '') throw new SyntaxError('&& must be between two character classes');
        members = `[[${members}]&&[${others}]]`;
        this.#hasNested = true;
      }
    }
  }

  #intersecting(): string {
    let others = '';
    while (!/[\]&]/.test(this.#text[this.#at] ?? ']')) {
      others += this.#text[this.#at] === '[' ? this.#member(this.#next()) : `[${this.#members()}]`;
    }
    if (/^&(?!&[^&])/.test(this.#text.slice(this.#at, this.#at + 3))) throw new SyntaxError('& must be escaped here');
    return others;
  }

  #member(token: Token): string {
    const { text, quoted, property, name, escaped } = token;
    if (text === '[') {
      this.#hasNested = true;
      return this.#class();
    }
    if (quoted !== undefined) return [...quoted].map(classLiteral).join('');
    if (property !== undefined) {
      const ascii = ASCII_CLASSES.get(name);
      if (ascii === undefined) return this.#property(token);
      if (property === 'p') return ascii;
      this.#hasNested = true;
      return `[^${ascii}]`;
    }
    if (escaped !== undefined && /[dDwWsS]/.test(escaped)) return text;
    const first = single(token);
    const isRange = /^-[^\][]/.test(this.#text.slice(this.#at, this.#at + 2));
    if (!isRange) return first;
    this.#at++;
    const last = this.#next();
    const isCharacter =
      last.quoted === undefined && last.property === undefined && !/[dDwWsS]/.test(last.escaped ?? '');
    if (!isCharacter) throw new SyntaxError(`a range cannot end with ${last.text}`);
    return `${first}-${single(last)}`;
  }
}

function shared({ text, escaped = '' }: Token): string {
  if (!SHARED.test(escaped)) throw new SyntaxError(`${text} is not supported`);
  return text;
}

/** Translates one character of a class. */
function single(token: Token): string {
  const { text, escaped } = token;
  if (escaped === undefined) return classLiteral(text);
  return /[A-Za-z0-9]/.test(escaped) ? shared(token) : classLiteral(escaped);
}

/** Escapes a character so that it means the same under every flag. */
function classLiteral(character: string): string {
  return /[\x21-\x2f:-@[-`{-~]/.test(character) ? `\\x${character.charCodeAt(0).toString(16)}` : character;
}

/** Under the `u` flag, only syntax characters may be escaped, and a hyphen only inside brackets. */
function literal(character: string): string {
  if (character === '-') return '\\x2d';
  return /[\\^$.*+?()[\]{}|/]/.test(character) ? `\\${character}` : character;
}
