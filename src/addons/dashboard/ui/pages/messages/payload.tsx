/** Shows keys and values. JSON is indented token by token and never parsed, so numbers appear exactly as they were written. */
import type { ComponentChildren } from 'preact';
import { decoderLabel } from './decoders.tsx';
import { strings } from './strings.ts';
import type { Preview } from './use-messages.ts';

const MAX_SHOWN_LENGTH = 100_000;
const MAX_INDENT = 32;
const TAGGED_FORMATS = ['binary', 'msgpack', 'avro', 'protobuf'];
const JSON_TOKEN = /"(?:[^"\\]|\\.)*"?|\{\s*\}|\[\s*\]|[{}[\],:]|[^\s{}[\],:"]+/g;

interface PayloadProps {
  readonly payload: Preview['value'];
  readonly terms: readonly string[];
}

function marked(text: string, terms: readonly string[]): ComponentChildren {
  if (!terms.some((term) => text.includes(term))) return text;
  const pattern = new RegExp(`(${terms.map((term) => term.replace(/[\\^$.*+?()[\]{}|]/g, '\\$&')).join('|')})`);
  return text.split(pattern).map((part, i) => (i % 2 === 1 ? <mark key={i}>{part}</mark> : part));
}

function indentedJson(text: string, terms: readonly string[]): ComponentChildren {
  const tokens = text.match(JSON_TOKEN) ?? [];
  let depth = 0;
  const newLine = (change: number) => {
    depth += change;
    return `\n${'  '.repeat(Math.min(depth, MAX_INDENT))}`;
  };
  return tokens.map((token, i) => {
    if (token === '{' || token === '[') return token + newLine(1);
    if (token === '}' || token === ']') return newLine(-1) + token;
    if (token === ',') return token + newLine(0);
    if (token === ':') return ': ';
    if (tokens[i + 1] === ':' || /^[{[]/.test(token)) return marked(token, terms);
    return (
      <span key={i} class={token.startsWith('"') ? 'json-string' : 'json-number'}>
        {marked(token, terms)}
      </span>
    );
  });
}

function failureText({ decoder, error }: NonNullable<Preview['value']>): string {
  return decoder === undefined ? `${strings.notDecoded}: ${error}` : strings.doesNotFitHint(decoderLabel(decoder));
}

/** Marks a message that consumers with `read_committed` do not get, or may not get. */
export function TransactionTag({ transaction }: Pick<Preview, 'transaction'>) {
  if (transaction === undefined || transaction.outcome === 'committed') return null;
  const { outcome } = transaction;
  return (
    <span class={`tag transaction ${outcome === 'aborted' ? 'bad' : 'warn'}`} title={strings.outcomeHints[outcome]}>
      {strings.outcomes[outcome]}
    </span>
  );
}

/** One line. Null, empty and binary data each have their own look. */
export function InlinePayload({ payload, terms }: PayloadProps) {
  if (payload === null) return <i class="dim">null</i>;
  if (payload.sizeBytes === 0) return <span class="tag plain">{strings.empty}</span>;
  const { format, text, error, decoder } = payload;
  const failure = decoder === undefined ? strings.notDecoded : strings.doesNotFit(decoderLabel(decoder));
  const tag = error !== undefined ? failure : TAGGED_FORMATS.includes(format) && strings.formats[format];
  return (
    <>
      {tag && (
        <span class="tag plain" title={error && failureText(payload)}>
          {tag}
        </span>
      )}{' '}
      <code>{marked(text, terms)}</code>
    </>
  );
}

export function FullPayload({ payload, terms }: PayloadProps) {
  if (payload === null || payload.sizeBytes === 0)
    return (
      <p>
        <InlinePayload payload={payload} terms={terms} />
      </p>
    );
  const { format } = payload;
  const text = payload.text.slice(0, MAX_SHOWN_LENGTH);
  return (
    <>
      {payload.error && <p class="text-warn">{failureText(payload)}</p>}
      <pre>
        {format === 'binary'
          ? text.replace(/../g, '$& ')
          : format === 'text'
            ? marked(text, terms)
            : indentedJson(text, terms)}
      </pre>
      {text !== payload.text && <p class="dim">{strings.shortened}</p>}
    </>
  );
}
