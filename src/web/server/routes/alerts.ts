/** The alerts of a cluster, with its rules and silences. */
import { z } from 'zod';
import type { Access } from '../access.ts';
import { isSilenced } from '../alerts/monitor.ts';
import { RULE_KINDS, type RuleKind } from '../alerts/rule-kinds.ts';
import { ruleKindSchema, ruleSchema, silenceSchema } from '../alerts/schemas.ts';
import { defineRoute } from '../route.ts';

const MAX_LISTED = 200;

const byId = z.object({ id: z.coerce.number().int() });
const saved = z.object({ id: z.number() });
const measurement = { ruleName: z.string(), kind: ruleKindSchema, subject: z.string(), value: z.number().nullable() };

function canView(access: Access, cluster: string, kind: RuleKind, subject: string): boolean {
  return RULE_KINDS[kind].selects !== 'topic' || access.can('view', cluster, subject);
}

export const alertRoutes = [
  defineRoute({
    method: 'get',
    path: '/clusters/:cluster/alerts',
    summary: 'List the active alerts, the rules, the silences and the latest events',
    action: 'view',
    output: z.object({
      isPersistent: z.boolean(),
      firing: z.number(),
      active: z.number(),
      alerts: z.array(
        z.object({
          ...measurement,
          ruleId: z.number(),
          sinceMs: z.number(),
          isFiring: z.boolean(),
          isSilenced: z.boolean(),
        }),
      ),
      rules: z.array(z.object({ id: z.number(), ...ruleSchema.shape })),
      silences: z.array(
        z.object({
          id: z.number(),
          ruleId: z.number().nullable(),
          subject: z.string().nullable(),
          untilMs: z.number(),
          comment: z.string(),
        }),
      ),
      events: z.array(
        z.object({ ...measurement, id: z.number(), atMs: z.number(), status: z.enum(['firing', 'resolved']) }),
      ),
    }),
    handle({ cluster: { name }, storage, access, runtime }) {
      const rules = storage.alerts.rules(name);
      const silences = storage.alerts.silences(name, runtime.clock.nowMs());
      const alerts = rules
        .flatMap(({ id, name: ruleName, kind }) =>
          storage.monitor.alertsOf(id).map(({ subject, value, sinceMs, isFiring }) => {
            return {
              ruleId: id,
              ruleName,
              kind,
              subject,
              value,
              sinceMs,
              isFiring,
              isSilenced: isSilenced(silences, id, subject),
            };
          }),
        )
        .filter(({ kind, subject }) => canView(access, name, kind, subject))
        .sort((a, b) => Number(b.isFiring) - Number(a.isFiring) || b.sinceMs - a.sinceMs);
      return {
        isPersistent: storage.database.isPersistent,
        firing: alerts.filter(({ isFiring }) => isFiring).length,
        active: alerts.length,
        alerts: alerts.slice(0, MAX_LISTED),
        rules,
        silences,
        events: storage.monitor
          .events(name, MAX_LISTED)
          .filter(({ kind, subject }) => canView(access, name, kind, subject)),
      };
    },
  }),
  defineRoute({
    method: 'post',
    path: '/clusters/:cluster/alerts/rules',
    summary: 'Create an alert rule',
    action: 'change',
    body: ruleSchema,
    output: saved,
    handle({ cluster, storage, body }) {
      const id = storage.alerts.saveRule(cluster.name, body);
      cluster.sampleNow();
      return { id };
    },
  }),
  defineRoute({
    method: 'put',
    path: '/clusters/:cluster/alerts/rules/:id',
    summary: 'Replace an alert rule',
    action: 'change',
    input: byId,
    body: ruleSchema,
    output: saved,
    handle({ cluster, storage, input: { id }, body }) {
      const { kind, pattern } = storage.alerts.rule(cluster.name, id);
      storage.alerts.saveRule(cluster.name, body, id);
      if (!body.isEnabled || body.kind !== kind || body.pattern !== pattern) storage.monitor.forget(id);
      cluster.sampleNow();
      return { id };
    },
  }),
  defineRoute({
    method: 'delete',
    path: '/clusters/:cluster/alerts/rules/:id',
    summary: 'Delete an alert rule with its alerts and silences',
    action: 'change',
    input: byId,
    output: saved,
    handle({ cluster, storage, input: { id } }) {
      storage.alerts.deleteRule(cluster.name, id);
      storage.monitor.forget(id);
      return { id };
    },
  }),
  defineRoute({
    method: 'post',
    path: '/clusters/:cluster/alerts/silences',
    summary: 'Hold back notifications for a period',
    action: 'change',
    body: silenceSchema,
    output: saved,
    handle({ cluster, storage, runtime, body }) {
      const nowMs = runtime.clock.nowMs();
      return {
        id: storage.alerts.addSilence(cluster.name, { ...body, untilMs: nowMs + body.minutes * 60_000 }, nowMs),
      };
    },
  }),
  defineRoute({
    method: 'delete',
    path: '/clusters/:cluster/alerts/silences/:id',
    summary: 'End a silence',
    action: 'change',
    input: byId,
    output: saved,
    handle({ cluster, storage, input: { id } }) {
      storage.alerts.deleteSilence(cluster.name, id);
      return { id };
    },
  }),
] as const;
