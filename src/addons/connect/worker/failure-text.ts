/** Turns an error into text for a status, a response or the log. */
import type { Properties } from '../plugin/plugin.ts';
import { Secrets } from '../tasks/config/secrets.ts';
import { errorLine } from '../tasks/failures.ts';
import type { WorkerContext } from '../tasks/task.ts';

/** Hides the passwords of the worker and of `config`. */
export function failureText(error: unknown, context: WorkerContext, config: Properties = {}): string {
  const secrets = new Secrets(context);
  secrets.addPasswords(config);
  return secrets.redact(errorLine(error));
}

/** The message is omitted, because the config that it might quote is not known. */
export function strayErrorText(error: unknown): string {
  const frame = error instanceof Error ? /^\s+(at .*)$/m.exec(error.stack ?? '')?.[1] : undefined;
  const kind = error instanceof Error ? error.name : 'value';
  return `a plugin has thrown an uncaught ${kind}${frame === undefined ? '' : ` ${frame}`}; the worker continues`;
}
