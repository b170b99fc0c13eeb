/** The `--date-format` option of the performance tests: a pattern of Java's SimpleDateFormat, in the local time zone. */

import { dateFormatter, patternParts } from '../../base/java/date-format.ts';
import type { CommandContext } from '../command.ts';
import { usageError } from '../command-error.ts';
import type { ParsedOptions } from '../parser/parsed-options.ts';
import { showsTimeZones } from '../show/format.ts';

/** Returns the pattern of `--date-format`. */
export function datePattern(context: CommandContext, options: ParsedOptions): string {
  const pattern = options.valueOrDefault('date-format') as string;
  return showsTimeZones(context) && !options.has('date-format') ? `${pattern}XXX` : pattern;
}

/**
 * Checks a --date-format. In strict mode an invalid pattern fails with Java's message, prefixed with `exception` if the
 * tool prints the class. In default mode it causes a warning.
 */
export function checkDateFormat({ mode, output }: CommandContext, pattern: string, exception?: string): void {
  const errors: string[] = [];
  patternParts(pattern, (_, javaMessage) => errors.push(javaMessage));
  const [error] = errors;
  if (error === undefined) return;
  if (mode === 'strict') throw usageError(exception === undefined ? error : `${exception}: ${error}`);
  output.err(`kts: --date-format "${pattern}": ${error}; put literal text in single quotes\n`);
}

/** Letters that are not fields are printed as they are. */
export function javaDate(ms: number, pattern: string): string {
  return dateFormatter(pattern, { isLocal: true, onInvalid: () => undefined })(ms);
}
