/**
 * The image's entry point is kts, but people pass it commands that they passed to another image before: `bash -c '…'`,
 * `/opt/kafka/bin/kafka-storage.sh random-uuid`. Such a command is run instead of kts.
 */
import { becomeProgram, findProgram } from '../../runtime/node/node-children.ts';
import { classOfTool } from '../java-classes.ts';

/**
 * Returns the exit code. Undefined when there is no such program, or when its name is that of a Kafka tool (`groups`).
 */
export function runForeign(typed: string, words: readonly string[], env: NodeJS.ProcessEnv): number | undefined {
  if (typed.startsWith('-') || classOfTool(typed) !== undefined) return undefined;
  const program = programOf(typed, env['PATH'] ?? '');
  return program === null ? undefined : becomeProgram(program, words, env);
}

/** Recognises Kafka's scripts by their path in any image: `/opt/kafka_2.13-2.8.1/bin/kafka-topics.sh`. */
function programOf(typed: string, path: string): string | null {
  const slash = typed.lastIndexOf('/');
  const name = typed.slice(slash + 1);
  const named = slash < 0 ? null : findProgram(name, typed.slice(0, slash) || '/', () => true);
  if (named !== null) return named;
  return slash < 0 || /^(?:kafka|zookeeper)-[a-z-]+(?:\.sh)?$/.test(name) ? findProgram(name, path, () => true) : null;
}
