/**
 * The definition of a change. One function validates the request and plans the change, and the same plan is either
 * returned as a preview or applied, so the preview, the equivalent command and the effect cannot drift apart.
 */
import { z } from 'zod';
import type { Access, Action } from '../access.ts';
import type { Cluster } from '../cluster.ts';
import { HttpError } from '../http-error.ts';
import { defineRoute } from '../route.ts';

const commandSchema = z.object({
  args: z.array(z.string()).describe('The arguments after `kts`, without the connection options'),
  stdin: z.string().optional(),
});

export type EquivalentCommand = z.output<typeof commandSchema>;

interface PlannedChange<Details> {
  /** What the change will do. */
  readonly details: Details;
  readonly commands: readonly EquivalentCommand[];
  /** The affected topics. The user needs the permission for each of them. */
  readonly topics?: readonly string[];
  /** For a destructive change, the name that the request must repeat in `confirm`. */
  readonly confirmation?: string | undefined;
  apply(): Promise<unknown>;
}

interface Change<Name extends string, Body extends z.ZodType, Details extends z.ZodType> {
  readonly name: Name;
  readonly summary: string;
  readonly action?: Action;
  readonly body: Body;
  readonly details: Details;
  /** Must not modify the cluster. */
  plan(body: z.output<Body>, cluster: Cluster, access: Access): Promise<PlannedChange<z.output<Details>>>;
}

/** Strict, because a misspelt `dryRun` would otherwise apply the change. */
const input = z.strictObject({
  cluster: z.string(),
  dryRun: z.enum(['true', 'false']).optional().describe('Return the preview without changing anything'),
  confirm: z.string().optional().describe("The preview's `confirmation`, if it has one"),
});

export function requirePermission(access: Access, action: Action, cluster: Cluster, topic?: string): void {
  if (access.can(action, cluster.name, topic)) return;
  const scope = topic === undefined ? '' : ` for topic '${topic}'`;
  throw new HttpError(403, `user '${access.user}' does not have the permission '${action}'${scope}`);
}

export function defineChange<Name extends string, Body extends z.ZodType, Details extends z.ZodType>(
  change: Change<Name, Body, Details>,
) {
  const { name, summary, action = 'change' } = change;
  const output = z.object({
    isApplied: z.boolean(),
    commands: z.array(commandSchema),
    confirmation: z.string().optional(),
    details: change.details,
  });
  return defineRoute({
    method: 'post',
    path: `/clusters/:cluster/changes/${name}` as const,
    summary,
    action,
    input,
    body: change.body,
    output,
    handle: async (request) => {
      const { access, body } = request;
      const cluster = request.cluster as Cluster;
      const { details, commands, topics = [], confirmation, apply } = await change.plan(body, cluster, access);
      for (const topic of topics) requirePermission(access, action, cluster, topic);
      const isApplied = request.input.dryRun !== 'true';
      if (isApplied && confirmation !== undefined && request.input.confirm !== confirmation) {
        const hint = `repeat '${confirmation}' in the parameter 'confirm'`;
        throw new HttpError(400, 'this change cannot be undone and needs a confirmation', hint);
      }
      if (isApplied) await apply().finally(() => cluster.invalidate());
      return Response.json({ isApplied, commands, confirmation, details });
    },
  });
}

/** Returns the arguments for an option, or none without a value. A leading dash must not look like another option. */
export function option(name: string, value: string | number | undefined): string[] {
  if (value === undefined) return [];
  return String(value).startsWith('-') ? [`${name}=${value}`] : [name, String(value)];
}

/** Throws the first error of an operation that reports one outcome per item. */
export function throwFirstError(outcomes: Iterable<Error | null | undefined>): void {
  for (const error of outcomes) if (error) throw error;
}
