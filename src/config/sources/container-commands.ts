/**
 * Variables of wurstmeister's image that hold a shell command whose output is the value, such as a host name or broker
 * id that is known only at run time. The commands come from the node's environment and run with the node's permissions.
 */
import type { Environment } from './environment.ts';

/** Other variables can include the output of these commands, as in `_{HOSTNAME_COMMAND}`. */
const SUBSTITUTED_COMMANDS = ['HOSTNAME_COMMAND', 'PORT_COMMAND'] as const;
/** Each command, the variable that its output sets, and other variables that make the command unnecessary. */
const COMMAND_TARGETS = [
  ['BROKER_ID_COMMAND', 'KAFKA_BROKER_ID', []],
  ['RACK_COMMAND', 'KAFKA_BROKER_RACK', []],
  ['HOSTNAME_COMMAND', 'KAFKA_ADVERTISED_HOST_NAME', ['KAFKA_ADVERTISED_LISTENERS']],
] as const;

/** Whether the environment configures a node and has a command variable. */
export function hasCommands(env: Environment): boolean {
  const isCommand = [...SUBSTITUTED_COMMANDS, ...COMMAND_TARGETS.map(([name]) => name)].some((name) => env[name]);
  return isCommand && Object.keys(env).some((name) => name.startsWith('KAFKA_'));
}

/**
 * Returns the environment with the output of its commands substituted. `run` receives the variable name and the
 * command.
 */
export function withCommandValues(env: Environment, run: (name: string, command: string) => string): Environment {
  const outputs = new Map<string, string>();
  const outputOf = (name: string): string => {
    const output = outputs.get(name) ?? run(name, env[name] as string).trim();
    outputs.set(name, output);
    return output;
  };
  const resolved: Record<string, string | undefined> = { ...env };
  for (const name of SUBSTITUTED_COMMANDS.filter((each) => env[each])) {
    const placeholder = `_{${name}}`;
    for (const [variable, value] of Object.entries(resolved)) {
      if (!variable.startsWith('KAFKA_') || !value?.includes(placeholder)) continue;
      resolved[variable] = value.replaceAll(placeholder, () => outputOf(name));
    }
  }
  for (const [name, variable, others] of COMMAND_TARGETS) {
    if (!env[name] || [variable, ...others].some((each) => env[each])) continue;
    resolved[variable] = outputOf(name);
  }
  return resolved;
}
