/**
 * Detects that one of Node's streams is starting to read an async iterable. A stream reads ahead into its buffer, but
 * uses the same protocol as a `for await` loop, so only the call stack distinguishes the two.
 */

/** `Readable.from`, `pipeline` into a Node or web stream, and `ReadableStream.from`. */
const READERS = /^node:internal\/(?:streams\/from |streams\/pipeline pump|webstreams\/)/;
/** Leaves room for generators between the stream and the iterable. */
const FRAMES = 32;

export function isCalledByStream(): boolean {
  const sites = process.getBuiltinModule('node:util').getCallSites?.(FRAMES) ?? [];
  const caller = sites.find(({ scriptName }) => scriptName.startsWith('node:'));
  return caller !== undefined && READERS.test(`${caller.scriptName} ${caller.functionName}`);
}
