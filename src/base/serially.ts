/** Returns a function that runs its operations one at a time. A failed operation does not affect the next. */
export function serially(): <T>(operation: () => T | Promise<T>) => Promise<T> {
  let last: Promise<unknown> = Promise.resolve();
  return (operation) => {
    const result = last.then(operation);
    last = result.catch(() => undefined);
    return result;
  };
}
