/**
 * The image's entry point is kts, but compose files pass it commands that were written for other images, such as `bash
 * -c '…'` or `/opt/kafka/bin/kafka-storage.sh random-uuid`. Such a command is run instead of kts.
 */
import { becomeProgram, findProgram } from '../../runtime/node/node-children.ts';
import { classOfTool } from '../java-classes.ts';

/**
 * Runs the program and returns its exit code. Returns undefined if there is no such program, or if the name is also a
 * Kafka tool, such as `groups`.
 */
export function runForeign(command: string, args: readonly string[], env: NodeJS.ProcessEnv): number | undefined {
  if (command.startsWith('-') || classOfTool(command) !== undefined) return undefined;
  const program = programOf(command, env['PATH'] ?? '');
  return program === null ? undefined : becomeProgram(program, args, env);
}

/**
 * Resolves a program name. Kafka's scripts are found under any image's path, such as
 * `/opt/kafka_2.13-2.8.1/bin/kafka-topics.sh`.
 */
function programOf(command: string, path: string): string | null {
  const slash = command.lastIndexOf('/');
  const name = command.slice(slash + 1);
  const named = slash < 0 ? null : findProgram(name, command.slice(0, slash) || '/', () => true);
  if (named !== null) return named;
  return slash < 0 || /^(?:kafka|zookeeper)-[a-z-]+(?:\.sh)?$/.test(name) ? findProgram(name, path, () => true) : null;
}
