/**
 * The Java classes of Kafka's tools, including those of older versions. `kafka-run-class.sh` takes them as arguments,
 * and `jps` and `ps` show them.
 */
import { TOOL_CLASSES } from './tool-classes.ts';

const CLASSES: Readonly<Record<string, readonly string[]>> = TOOL_CLASSES;

// Servers show these class names in their command lines, because stop scripts search for them.
export const NODE_CLASS = TOOL_CLASSES['server-start'][0];
export const FLUME_CLASS = TOOL_CLASSES['flume-ng'][0];
export const MIRROR_MAKER_CLASS = TOOL_CLASSES['mirror-maker'][0];
export const CONNECT_DISTRIBUTED_CLASS = TOOL_CLASSES['connect-distributed'][0];
export const CONNECT_STANDALONE_CLASS = TOOL_CLASSES['connect-standalone'][0];

/** The tool that `leader-election` replaced. */
export const PREFERRED_ELECTION_CLASS = 'kafka.admin.PreferredReplicaLeaderElectionCommand';

interface OldClass {
  readonly words: readonly [string, ...string[]];
  /** Arguments that are added if the option is missing. */
  readonly without?: { readonly option: string; readonly words: readonly string[] };
}

/** Classes from early Kafka versions that correspond to one action of a later tool. */
const OLD_CLASSES: Readonly<Record<string, OldClass>> = {
  'kafka.admin.ListTopicCommand': { words: ['topics', '--list'] },
  'kafka.admin.CreateTopicCommand': { words: ['topics', '--create'] },
  'kafka.admin.DeleteTopicCommand': { words: ['topics', '--delete'] },
  [PREFERRED_ELECTION_CLASS]: {
    words: ['leader-election', '--election-type', 'preferred'],
    without: { option: 'path-to-json-file', words: ['--all-topic-partitions'] },
  },
};

/** Returns the command and arguments that replace an old class. `args` are the arguments after the class name. */
export function commandOfOldClass(name: string, args: readonly string[]): readonly [string, ...string[]] | undefined {
  const old = Object.hasOwn(OLD_CLASSES, name) ? OLD_CLASSES[name] : undefined;
  if (old?.without === undefined) return old?.words;
  const { option, words } = old.without;
  const hasOption = args.some((arg) => arg.replace(/^--?/, '').replace(/=.*$/s, '') === option);
  return hasOption ? old.words : [...old.words, ...words];
}

/** Returns the tool that a class implements, or undefined if the class is not a Kafka tool. */
export function toolOfClass(name: string): string | undefined {
  return Object.keys(CLASSES).find((tool) => CLASSES[tool]?.includes(name));
}

/** Returns the Kafka 4 class of a tool, or undefined if Kafka has no such tool. */
export function classOfTool(tool: string): string | undefined {
  return Object.hasOwn(CLASSES, tool) ? CLASSES[tool]?.[0] : undefined;
}
