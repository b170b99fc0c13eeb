/** A node that is configured by environment variables, as in containers, and the additional requests in them. */
import { KtsError } from '../../../base/kts-error.ts';
import { hasCommands, withCommandValues } from '../../../config/sources/container-commands.ts';
import { type ContainerConfig, containerConfig, masked } from '../../../config/sources/container-environment.ts';
import type { CommandContext } from '../../../console/command.ts';
import { mountedConfig } from '../../../console/image/mounted-config.ts';
import { withController } from '../../../zookeeper/detect.ts';

/** Undefined when the variables do not configure a node. */
export async function configuredByEnvironment(context: CommandContext): Promise<ContainerConfig | undefined> {
  const { env, runtime } = context;
  const file = env['KTS_CONTAINER'] ? mountedConfig(runtime.files) : undefined;
  const resolved = hasCommands(env) ? await withOutputs(env) : env;
  const container = containerConfig(resolved, file);
  return container && withController(container, resolved);
}

/** Replaces variables that hold a command by the command's output. */
async function withOutputs(env: CommandContext['env']): Promise<CommandContext['env']> {
  const { shellOutput } = await import('../../../runtime/node/node-children.ts');
  return withCommandValues(env, (name, command) => {
    try {
      return shellOutput(command);
    } catch (cause) {
      throw new KtsError(`${name} failed: ${command}`, { hint: 'mend the command, or set the value itself', cause });
    }
  });
}

/** Prints how the variables were interpreted. */
export function sayEnvironment({ output }: CommandContext, container: ContainerConfig): void {
  output.out(`configured by the environment, as ${container.dialect}'s image is:\n`);
  for (const line of masked(container.properties)) output.out(`  ${line}\n`);
  for (const note of container.notes) output.err(`kts: ${note}\n`);
  output.flush();
}

/**
 * Creates the topics of KAFKA_CREATE_TOPICS; existing ones are left unchanged. `bootstrap` is an address of the broker
 * within the container.
 */
export async function createEnvironmentTopics(
  context: CommandContext,
  { topics }: ContainerConfig,
  bootstrap: string,
): Promise<void> {
  if (topics.length === 0) return;
  const { createNamedTopics } = await import('../create-named.ts');
  // `giveUp` ends a command when an advertised address cannot be reached. Here it would end the node.
  const { giveUp: _, ...patient } = context;
  for (const line of await createNamedTopics(patient, bootstrap, topics)) context.output.out(`${line}\n`);
}
