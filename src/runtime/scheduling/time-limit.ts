/** Interrupts synchronous JavaScript that runs too long. Each call starts a watchdog thread, which costs about 0.1 ms. */
import { createContext, Script } from 'node:vm';

let sandbox: { readonly script: Script; readonly context: { run?: (() => unknown) | undefined } } | undefined;

/** Returns undefined if `run` was interrupted. It stops at any point, so discard the objects that it was changing. */
export function runWithTimeLimit<Result>(run: () => Result, timeoutMs: number): Result | undefined {
  sandbox ??= { script: new Script('run()'), context: createContext({}) };
  const { script, context } = sandbox;
  context.run = run;
  try {
    return script.runInContext(context, { timeout: Math.max(1, Math.ceil(timeoutMs)) }) as Result;
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'ERR_SCRIPT_EXECUTION_TIMEOUT') return undefined;
    throw error;
  } finally {
    context.run = undefined;
  }
}
