/** Selects the mode of a command. */
import type { CommandContext } from '../cli/command.ts';
import { WITHOUT_STRICT_MODE } from './table.ts';

export function modeOf(command: string | undefined, env: CommandContext['env']): CommandContext['mode'] {
  return env['KTS_STRICT'] && !WITHOUT_STRICT_MODE.has(command) ? 'strict' : 'default';
}
