/** The channels that receive alerts. All clusters share them. Responses contain no URL path, secret or password. */
import { z } from 'zod';
import { type Channel, channelSchema } from '../alerts/schemas.ts';
import { HttpError } from '../http-error.ts';
import { defineRoute } from '../route.ts';

const byId = z.object({ id: z.coerce.number().int() });
const saved = z.object({ id: z.number() });

function publicSettings(channel: Channel): Channel {
  if (channel.type !== 'email') return { type: channel.type, name: channel.name, language: channel.language };
  const { password: _, ...settings } = channel;
  return settings;
}

export const alertChannelRoutes = [
  defineRoute({
    method: 'get',
    path: '/alert-channels',
    summary: 'List the alert channels with the result of their last delivery',
    action: 'view',
    output: z.object({
      channels: z.array(
        z.object({
          id: z.number(),
          settings: channelSchema,
          destination: z.string(),
          queued: z.number(),
          lastAttemptMs: z.number().nullable(),
          lastError: z.string().nullable(),
        }),
      ),
    }),
    handle: ({ storage }) => ({
      channels: storage.alerts.channels().map(({ settings, ...status }) => ({
        ...status,
        settings: publicSettings(settings),
        destination: settings.type === 'email' ? settings.to.join(', ') : new URL(settings.url ?? '').host,
        queued: storage.outbox.queued(status.id),
      })),
    }),
  }),
  defineRoute({
    method: 'post',
    path: '/alert-channels',
    summary: 'Create an alert channel',
    action: 'admin',
    body: channelSchema,
    output: saved,
    handle: ({ storage, body }) => ({ id: storage.alerts.saveChannel(body) }),
  }),
  defineRoute({
    method: 'put',
    path: '/alert-channels/:id',
    summary: 'Replace an alert channel; omitted secrets are kept if the destination is the same',
    action: 'admin',
    input: byId,
    body: channelSchema,
    output: saved,
    handle: ({ storage, input, body }) => ({ id: storage.alerts.saveChannel(body, input.id) }),
  }),
  defineRoute({
    method: 'delete',
    path: '/alert-channels/:id',
    summary: 'Delete an alert channel that no rule uses',
    action: 'admin',
    input: byId,
    output: saved,
    handle({ storage, input: { id } }) {
      storage.alerts.deleteChannel(id);
      return { id };
    },
  }),
  defineRoute({
    method: 'post',
    path: '/alert-channels/:id/test',
    summary: 'Send a test message',
    action: 'admin',
    input: byId,
    output: saved,
    async handle({ storage, runtime, input: { id } }) {
      const failure = await storage.outbox.send(id, { status: 'test', atMs: runtime.clock.nowMs() });
      if (failure !== undefined) throw new HttpError(502, `the test message was not delivered: ${failure.reason}`);
      return { id };
    },
  }),
] as const;
