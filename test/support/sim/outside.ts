/** Runs a simulation in a new macrotask, because promises cannot be drained from within a promise callback. */
export function outside(run: () => void): Promise<void> {
  return new Promise((resolve, reject) => {
    setImmediate(() => {
      try {
        run();
        resolve();
      } catch (error) {
        reject(error);
      }
    });
  });
}
