/** What keeps a mirror from being complete. Each problem names its topic, partition or group. */

import { asError } from '../../base/as-error.ts';
import { EXIT, KtsError } from '../../base/kts-error.ts';
import { ErrorCode } from '../../protocol/error-codes.ts';
import { KafkaError } from '../../protocol/kafka-error.ts';
import { listed } from '../../schemas/errors.ts';

/** The most severe comes first. */
export const PROBLEM_KINDS = ['blocked', 'lost', 'note'] as const;

export interface Problem {
  /** `blocked` delays a cutover until it is resolved, `lost` cannot be undone, and `note` needs only to be known. */
  readonly kind: (typeof PROBLEM_KINDS)[number];
  readonly text: string;
}

/** Starts the reported lines that are not mere changes. */
export const WARNING = 'warning: ';

export const blocked = (text: string): Problem => ({ kind: 'blocked', text });
export const note = (text: string): Problem => ({ kind: 'note', text });

/** Returns one note for all names, or none without names. */
export function noteOn(names: readonly string[], textOf: (list: string) => string): Problem[] {
  return names.length === 0 ? [] : [note(textOf(listed(names.toSorted())))];
}

export function reasonOf(error: unknown): string {
  return asError(error).message.replace(/\.$/, '');
}

const DENIALS: readonly number[] = [
  ErrorCode.TOPIC_AUTHORIZATION_FAILED,
  ErrorCode.GROUP_AUTHORIZATION_FAILED,
  ErrorCode.CLUSTER_AUTHORIZATION_FAILED,
];

export const isDenied = (error: unknown): boolean => error instanceof KafkaError && DENIALS.includes(error.code);

/** A broker's denial names neither the cluster nor the operation. `permission` is such as `Create on orders`. */
export async function needing<T>(side: 'source' | 'target', permission: string, request: Promise<T>): Promise<T> {
  try {
    return await request;
  } catch (cause) {
    if (!isDenied(cause)) throw cause;
    throw new KtsError(`the ${side} denies ${permission}`, { exitCode: EXIT.refused, cause });
  }
}

/** The current problems, by the step that finds them. It outlives sessions, so that each problem is reported once. */
export class Problems {
  readonly #byStep = new Map<string, readonly Problem[]>();
  readonly #report: (line: string) => void;

  constructor(report: (line: string) => void) {
    this.#report = report;
  }

  get all(): Problem[] {
    return [...this.#byStep.values()].flat();
  }

  /** Replaces the step's earlier problems. */
  set(step: string, problems: readonly Problem[]): void {
    const known = new Set(this.#byStep.get(step)?.map(({ text }) => text));
    this.#byStep.set(step, problems);
    for (const { text } of problems) if (!known.has(text)) this.#report(`${WARNING}${text}`);
  }
}
