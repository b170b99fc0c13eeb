/**
 * Takes secrets out of the words of this process, which every user of the machine can read for as long as it runs. Until
 * then, some hundredths of a second, they are there: a file is the better place for them.
 */
import { nodeProcesses } from '../runtime/processes.ts';
import { redactArguments } from './redact-secrets.ts';

export function redactArgv(argv: readonly string[]): void {
  const shown = redactArguments(argv);
  if (shown.some((word, at) => word !== argv[at])) nodeProcesses.showAs(shown);
}
