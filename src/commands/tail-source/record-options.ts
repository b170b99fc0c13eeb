/** Builds the route for --key, --key-regex and --header. */
import { basename } from 'node:path';
import type { LineContext, Route } from '../../addons/collector/tail/options.ts';
import { usageError } from '../../cli/command-error.ts';
import type { ParsedOptions } from '../../cli/parser/parsed-options.ts';

type Template = (context: LineContext) => string | Buffer;

export function regexOption(options: ParsedOptions, name: string): RegExp | undefined {
  const source = options.value(name);
  try {
    return source === undefined ? undefined : new RegExp(source);
  } catch (error) {
    const reason = (error as Error).message.replace(/^.*: /s, '');
    throw usageError(`invalid regex '${source}' for --${name}: ${reason}`, "use JavaScript's regex syntax");
  }
}

function compileTemplate(text: string, host: string): Template {
  const fill = ({ file, offset }: LineContext) => {
    const values = { path: file, file: basename(file), host, offset: String(offset) };
    return text.replace(/\{(path|file|host|offset)\}/g, (_, name: keyof typeof values) => values[name]);
  };
  if (text.includes('{offset}')) return fill;
  let cached = { file: '', bytes: Buffer.alloc(0) };
  return (context) => {
    if (cached.file !== context.file) cached = { file: context.file, bytes: Buffer.from(fill(context)) };
    return cached.bytes;
  };
}

/** Returns undefined if lines become records as they are. */
export function routeOf(options: ParsedOptions, host: string): Route | undefined {
  const keyText = options.value('key');
  const keyRegex = regexOption(options, 'key-regex');
  if (keyText !== undefined && keyRegex !== undefined) throw usageError('--key cannot be combined with --key-regex');
  const templates = options.values('header').map((pair) => {
    const at = pair.indexOf('=');
    if (at < 1) throw usageError(`--header takes NAME=TEXT, not '${pair}'`, "for example --header 'source={path}'");
    return { key: pair.slice(0, at), template: compileTemplate(pair.slice(at + 1), host) };
  });
  if (keyText === undefined && keyRegex === undefined && templates.length === 0) return undefined;
  const keyTemplate = keyText === undefined ? undefined : compileTemplate(keyText, host);
  const isContainer = options.has('container-logs');
  return (line, context) => {
    const match = keyRegex?.exec(line.toString());
    const headers = templates.map(({ key, template }) => ({ key, value: template(context) }));
    if (isContainer) headers.unshift(...Object.entries(context.headers()).map(([key, value]) => ({ key, value })));
    return {
      key: keyTemplate?.(context) ?? match?.[1] ?? match?.[0],
      value: line,
      headers,
    };
  };
}
