/** Keeps what one call stores in an `AsyncLocalStorage` from reaching the next. */
import { AsyncResource } from 'node:async_hooks';
import process from 'node:process';

export type InContext = <Argument, Result>(run: (argument: Argument) => Result, argument: Argument) => Result;

/** Before Node.js 24, `enterWith` changes the current resource itself, so each call needs its own. */
const SHARES_RESOURCE = Number.parseInt(process.versions.node, 10) >= 24;

/** Returns a function that starts each call in the context that is current now. */
export function captureContext(): InContext {
  const captured = new AsyncResource('kts');
  if (SHARES_RESOURCE) return (run, argument) => captured.runInAsyncScope(run, undefined, argument);
  return (run, argument) =>
    captured.runInAsyncScope(() => new AsyncResource('kts').runInAsyncScope(run, undefined, argument));
}
