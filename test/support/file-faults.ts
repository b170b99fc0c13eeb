/** Injects disk errors into the calls of a file system and of the files that it opens. */

export interface FileFault {
  readonly code: string;
  /** The number of bytes that `writeSync` or `writeFileSync` stores before it fails. */
  readonly partialBytes?: number;
}

/** Returns the arguments that write only the first bytes. */
function shortWrite(method: string, args: unknown[], bytes: number): unknown[] | undefined {
  if (method === 'writeFileSync') return args.with(1, (args[1] as Uint8Array | string).slice(0, bytes));
  return method === 'writeSync' && bytes > 0 ? args.with(2, Math.min(bytes, args[2] as number)) : undefined;
}

/** `faultOf` decides on each call except `close`. The names of the target's synchronous methods end with `syncSuffix`. */
export function withFaults<Target extends object>(
  target: Target,
  faultOf: (method: string, path: string) => FileFault | undefined,
  syncSuffix = 'Sync',
  openedPath?: string,
): Target {
  return new Proxy({} as Target, {
    get: (_, name) => {
      const member: unknown = Reflect.get(target, name);
      if (typeof member !== 'function') return member;
      return (...args: unknown[]) => {
        const [method, path] = [String(name), openedPath ?? String(args[0])];
        const fault = method === 'close' ? undefined : faultOf(method, path);
        if (fault === undefined) {
          const result = member.apply(target, args);
          return method === `open${syncSuffix}` ? withFaults(result, faultOf, syncSuffix, path) : result;
        }
        const { code, partialBytes } = fault;
        const partial = partialBytes === undefined ? undefined : shortWrite(method, args, partialBytes);
        if (partial !== undefined) member.apply(target, partial);
        const error = Object.assign(new Error(`${code}: ${method} ${path}`), { code, path });
        if (method === 'open') Object.assign(error, { syscall: method });
        if (method.endsWith(syncSuffix)) throw error;
        return Promise.reject(error);
      };
    },
  });
}
