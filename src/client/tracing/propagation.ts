/** Converts between a trace context and record headers, with the registered propagator. */
import type { Header } from '../producer/record.ts';
import { type Context, registry } from './open-telemetry.ts';

type Fields = Record<string, string>;

const SETTER = {
  set(fields: Fields, key: string, value: unknown): void {
    fields[key] = String(value);
  },
};

/** Values are decoded on demand, because other headers may be large or binary. As in Java, the last one of a key wins. */
const GETTER = {
  keys: (headers: readonly Header[]): string[] => headers.map(({ key }) => key),
  get(headers: readonly Header[], key: string): string | undefined {
    const value = headers.findLast((header) => header?.key === key)?.value;
    if (typeof value === 'string') return value;
    return ArrayBuffer.isView(value) ? Buffer.from(value).toString() : undefined;
  },
};

export function contextFrom(headers: readonly Header[] | undefined, base: Context): Context {
  return (headers?.length && registry()?.propagation?.extract(base, headers, GETTER)) || base;
}

export function headersFrom(context: Context): Header[] {
  const fields: Fields = {};
  registry()?.propagation?.inject(context, fields, SETTER);
  return Object.entries(fields).map(([key, value]) => ({ key, value }));
}
