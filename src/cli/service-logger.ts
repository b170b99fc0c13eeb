/** The logger of a command that replaces a Java service. */
import { createLogger, type Logger } from '../base/logger.ts';
import type { CommandContext } from './command.ts';

/** It logs to stdout, as those services do. In a dry run, stdout is reserved for the result. */
export function serviceLogger({ output, runtime }: CommandContext, name: string, isDryRun: boolean): Logger {
  const write = (line: string): void => {
    if (isDryRun) output.err(line);
    else output.out(line);
    output.flush();
  };
  return createLogger({ name, nowMs: () => runtime.clock.nowMs(), write });
}
