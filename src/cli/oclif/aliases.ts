/**
 * Short names for commands. A plugin's command of the same name takes precedence. Servers have no alias, because `jps`
 * and the stop commands recognise a server by its command line.
 */
export const ALIASES: ReadonlyMap<string, readonly [command: string, ...subcommand: string[]]> = new Map([
  ['produce', ['console-producer']],
  ['consume', ['console-consumer']],
  ['doctor', ['cluster', 'doctor']],
]);
