/** Positions in a cluster file, and the errors that name them. */
import { EXIT, KtsError } from '../../base/kts-error.ts';
import { printable } from '../../base/printable.ts';

export interface Position {
  readonly file: string;
  readonly line: number;
}

/** An error in a file, with the position in the form `file:line:` that editors recognise. */
export function fileError(
  { file, line }: Position,
  message: string,
  hint?: string,
  exitCode: number = EXIT.usage,
): KtsError {
  return new KtsError(printable(`${file}:${line}: ${message}`), { exitCode, ...(hint === undefined ? {} : { hint }) });
}
