/** Finds the texts of errors in source code. An interpolated value becomes `{}`. */

interface Token {
  /** A punctuation mark, a word, or the text of a string or template. */
  readonly text: string;
  readonly isString: boolean;
}

const STRING = /'(?:[^'\\\n]|\\.)*'|"(?:[^"\\\n]|\\.)*"/y;
const OTHER = /\s+|\/\/.*|\w+|[=!]==|\?\?|\?\.|./sy;

function matchAt(pattern: RegExp, source: string, at: number): string | undefined {
  pattern.lastIndex = at;
  return pattern.exec(source)?.[0];
}

/** Reads the template literal whose text starts at `at`. */
function readTemplate(source: string, at: number): { text: string; end: number } {
  let text = '';
  while (at < source.length && source[at] !== '`') {
    if (source.startsWith('${', at)) [text, at] = [`${text}{}`, readList(source, at + 2).end];
    else {
      if (source[at] === '\\') at++;
      text += source[at++];
    }
  }
  return { text, end: at + 1 };
}

/** Reads comma-separated expressions up to an unmatched bracket or a semicolon. Tokens within brackets are left out. */
function readList(source: string, at: number): { items: Token[][]; end: number } {
  const items: Token[][] = [[]];
  while (at < source.length) {
    const string = matchAt(STRING, source, at);
    const text = string ?? (matchAt(OTHER, source, at) as string);
    const tokens = items.at(-1) as Token[];
    at += text.length;
    if (string !== undefined) tokens.push({ text: string.slice(1, -1).replace(/\\(.)/g, '$1'), isString: true });
    else if (text === '`') {
      const template = readTemplate(source, at);
      tokens.push({ text: template.text, isString: true });
      at = template.end;
    } else if (/^[)\]};]$/.test(text)) break;
    else if (/^[([{]$/.test(text)) at = readList(source, at).end;
    else if (text === ',') items.push([]);
    else if (!/^\s|^\/\//.test(text)) tokens.push({ text, isString: false });
  }
  return { items, end: at };
}

/** The texts that an expression can have: literals, both branches of a condition, and the nearest constant of a name. */
function textsOf(tokens: readonly Token[], source: string, at: number): string[] {
  const [only] = tokens;
  if (tokens.length === 1 && only !== undefined && !only.isString) {
    const declaration = `const ${only.text} =`;
    const start = source.lastIndexOf(declaration, at);
    return start < 0 ? [] : textsOf(readList(source, start + declaration.length).items[0] ?? [], source, start);
  }
  const texts: string[] = [];
  for (const [i, { text, isString }] of tokens.entries()) {
    const previous = tokens[i - 1]?.text ?? '';
    if (!isString || previous.endsWith('==')) continue;
    texts.push(previous === '+' && tokens[i - 2]?.isString ? `${texts.pop()}${text}` : text);
  }
  return texts;
}

/** The messages and hints of the HttpErrors that a file creates. */
export function httpErrorTemplates(source: string): string[] {
  return [...source.matchAll(/new HttpError\(/g)].flatMap(({ index, 0: call }) =>
    readList(source, index + call.length)
      .items.slice(1, 3)
      .flatMap((tokens) => textsOf(tokens, source, index))
      .filter((text) => /[a-z]/.test(text)),
  );
}
