/** The unit of work that the group assigns to a worker: a task, or a connector's instance, which plans the tasks. */

/** The `task` of a connector's instance. */
export const CONNECTOR = -1;

export interface Job {
  readonly connector: string;
  readonly task: number;
}

export function jobKey({ connector, task }: Job): string {
  return `${task} ${connector}`;
}

export function jobName({ connector, task }: Job): string {
  return task === CONNECTOR ? `connector ${connector}` : `task ${connector}-${task}`;
}
