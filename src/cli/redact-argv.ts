/**
 * Removes secrets from the command line of this process, which every user of the machine can read. The secrets are
 * still visible for the first few hundredths of a second, so a file is the safer place for them.
 */
import { nodeProcesses } from '../runtime/process/processes.ts';
import { redactArguments } from './redact-secrets.ts';

export function redactArgv(argv: readonly string[]): void {
  const shown = redactArguments(argv);
  if (shown.some((word, at) => word !== argv[at])) nodeProcesses.showAs(shown);
}
