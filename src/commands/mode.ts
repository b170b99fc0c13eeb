/** Selects the mode of a command. */
import type { CommandContext } from '../cli/command.ts';

/** These commands replace no other program, so strict mode has nothing to reproduce. */
const WITHOUT_STRICT_MODE: ReadonlySet<string | undefined> = new Set([
  ...['dead-letters', 'replicas', 'lab'],
  ...['tail', 'grep', 'sql', 'copy', 'export', 'import', 'generate', 'tail-source', 'top', 'lag', 'apply', 'schemas'],
  ...['ui', 'ui-access', 'certificates', 'ready', 'profile', 'completion', 'shims', 'balance', 'chaos', 'mirror'],
  ...['backup', 'restore', 'tiered', 'connectors'],
]);

export function modeOf(command: string | undefined, env: CommandContext['env']): CommandContext['mode'] {
  return env['KTS_STRICT'] && !WITHOUT_STRICT_MODE.has(command) ? 'strict' : 'default';
}
