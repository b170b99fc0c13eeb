/**
 * Options that Kafka's tools with subcommands accept only before the subcommand. Default mode accepts them anywhere.
 */
import type { ParsedOptions } from '../parser/parsed-options.ts';
import {
  BROKERS,
  COMMAND_CONFIG,
  CONTROLLERS,
  type Exclusive,
  type OptionRow,
  SHORT_HELP,
  type Subcommand,
} from './table.ts';

const CONNECTION: readonly OptionRow[] = [BROKERS, CONTROLLERS, COMMAND_CONFIG];
export const IN_FRONT: readonly OptionRow[] = [SHORT_HELP, ...CONNECTION];
export const ONE_BOOTSTRAP: Exclusive = {
  options: ['--bootstrap-server', '--bootstrap-controller'],
  oneRequired: false,
};

/** Adds the connection options to a subcommand. */
export function withConnection(command: Omit<Subcommand, 'exclusive'>): Subcommand {
  const anywhere = CONNECTION.map((row) => ({ ...row, ktsOnly: true }));
  return { ...command, options: [...command.options, ...anywhere], exclusive: [] };
}

/** For commands that work on local files or processes unless an option names a cluster. */
export function namesCluster(options: ParsedOptions): boolean {
  const names = ['bootstrap-server', 'bootstrap-controller', 'profile', 'via', 'command-config', 'command-property'];
  return names.some((name) => options.has(name));
}
