/** Ignores the rejection of a promise that may never be awaited. An unhandled rejection would end the process. */
export function ignoreRejection(returned: unknown): void {
  if (returned instanceof Promise) returned.catch(() => undefined);
}
