/** Errors for which Kafka's tool exits with a Java exception. */
import { EXIT } from '../../base/kts-error.ts';
import { CommandError } from '../command-error.ts';

export interface JavaException {
  readonly exception: string;
  /** The exception's message, if it has one. */
  readonly text?: string;
  readonly hint?: string;
  readonly exitCode?: number;
}

export function javaError(message: string, { exception, text, hint, exitCode }: JavaException): CommandError {
  return new CommandError(message, {
    stage: 'run',
    exitCode: exitCode ?? EXIT.failed,
    strictText: text ?? '',
    exception,
    ...(hint === undefined ? {} : { hint }),
  });
}

/** Returns the line that Java prints for an uncaught exception. */
export function uncaught({ exception, strictText }: CommandError): string {
  const words = [exception, strictText].filter((word) => word !== undefined && word !== '');
  return `Exception in thread "main" ${words.join(': ')}\n`;
}
