/**
 * Changes connectors. A config can make the worker read any of its files, and beside a node these include the
 * dashboard's accounts, so storing one needs `admin` for all clusters.
 */
import { z } from 'zod';
import type { ConnectorAdmin } from '../../../admin/connectors/connector-admin.ts';
import { parseDefinition } from '../../../admin/connectors/definition.ts';
import { requireValid } from '../../../admin/connectors/plan.ts';
import type { Access } from '../access.ts';
import type { Cluster } from '../cluster.ts';
import { HttpError } from '../http-error.ts';
import { EVERYTHING } from '../permissions.ts';
import { connectorsOf, summarySchema } from '../routes/connectors.ts';
import { defineChange, option } from './change.ts';

const TARGET_OF = { pause: 'paused', resume: 'running', stop: 'stopped' } as const;

const name = z.string().min(1).max(1_000);
const config = z.string().describe('JSON or properties. A value with [hidden] keeps the stored secret');
const planSchema = z.object({
  name: z.string(),
  settings: z.array(z.object({ name: z.string(), from: z.string().nullable(), to: z.string().nullable() })).readonly(),
  problems: z.array(z.object({ key: z.string(), message: z.string() })).readonly(),
});

function commandsOf({ url }: ConnectorAdmin, subcommand: string, word: string, options: readonly string[] = []) {
  const all = [...options, '--connect-url', url];
  return { args: ['connectors', subcommand, ...(/^-./s.test(word) ? [...all, '--', word] : [word, ...all])] };
}

async function planSave(
  action: 'create' | 'update',
  body: { readonly name: string; readonly config: string },
  cluster: Cluster,
  access: Access,
) {
  access.require('admin', EVERYTHING);
  const admin = connectorsOf(cluster);
  const definition = parseDefinition(body.config, body.name);
  const plan = await admin.plan(definition, action === 'create' ? 'new' : 'existing');
  const { name, settings, problems } = plan;
  const initialState = definition.initialState?.toUpperCase();
  const stdin = JSON.stringify(initialState ? { config: plan.config, initial_state: initialState } : plan.config);
  return {
    details: { name, settings, problems },
    commands: [{ ...commandsOf(admin, action, '-', option('--name', name)), stdin }],
    authorize: () => requireValid(plan),
    apply: plan.apply,
  };
}

export const connectorChanges = [
  defineChange({
    name: 'create-connector',
    summary: 'Create a connector. The preview has the worker validate its config.',
    action: 'admin',
    body: z.strictObject({ name, config }),
    details: planSchema,
    plan: (body, cluster, access) => planSave('create', body, cluster, access),
  }),
  defineChange({
    name: 'update-connector',
    summary: "Replace a connector's config. The preview has the worker validate it.",
    action: 'admin',
    body: z.strictObject({ name, config }),
    details: planSchema,
    plan: (body, cluster, access) => planSave('update', body, cluster, access),
  }),
  defineChange({
    name: 'control-connector',
    summary: 'Pause, resume, stop or restart a connector',
    body: z.strictObject({ name, kind: z.enum(['pause', 'resume', 'stop', 'restart', 'restart-failed']) }),
    details: summarySchema,
    plan: async ({ name, kind }, cluster) => {
      const admin = connectorsOf(cluster);
      const details = await admin.status(name);
      if (kind !== 'restart' && kind !== 'restart-failed') {
        return {
          details,
          commands: [commandsOf(admin, kind, name)],
          apply: () => admin.setState(name, TARGET_OF[kind]),
        };
      }
      const onlyFailed = kind === 'restart-failed';
      const commands = [commandsOf(admin, 'restart', name, onlyFailed ? ['--failed'] : [])];
      return { details, commands, apply: () => admin.restart(name, { onlyFailed }) };
    },
  }),
  defineChange({
    name: 'reset-connector-offsets',
    summary: 'Delete the offsets of a stopped connector',
    body: z.strictObject({ name }),
    details: summarySchema,
    plan: async ({ name }, cluster) => {
      const admin = connectorsOf(cluster);
      const details = await admin.status(name);
      if (details.health !== 'stopped') throw new HttpError(409, `connector '${name}' is not stopped`, 'stop it first');
      const commands = [commandsOf(admin, 'reset-offsets', name)];
      return { details, commands, confirmation: name, apply: () => admin.resetOffsets(name) };
    },
  }),
  defineChange({
    name: 'delete-connector',
    summary: 'Delete a connector. Its offsets and topics stay.',
    action: 'admin',
    body: z.strictObject({ name }),
    details: summarySchema,
    plan: async ({ name }, cluster) => {
      const admin = connectorsOf(cluster);
      const commands = [commandsOf(admin, 'delete', name)];
      return { details: await admin.status(name), commands, confirmation: name, apply: () => admin.delete(name) };
    },
  }),
] as const;
