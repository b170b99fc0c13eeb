/**
 * Sends a notification to a channel in its provider's format. Names of topics and groups come from any client of the
 * cluster, so every provider gets plain text in which they cannot mention users or add markup.
 */
import { createHmac } from 'node:crypto';
import { type HttpResponse, httpPostJson } from '../../../runtime/http-client.ts';
import { sendMail } from '../../../runtime/mail.ts';
import { type Notification, renderNotification } from './notification.ts';
import type { Channel, WebhookChannel } from './schemas.ts';

export const TIMEOUT_MS = 10_000;
/** The chat providers count messages per minute. */
const RATE_LIMIT_WAIT_MS = 60_000;

export interface Failure {
  readonly reason: string;
  readonly isRetriable: boolean;
  readonly retryAfterMs?: number | undefined;
}

interface Outgoing {
  readonly url: URL;
  readonly secret: string;
  readonly text: string;
  readonly notification: Notification;
  readonly nowMs: number;
}

interface Provider {
  /** Returns the JSON body. It may add a signature to the URL. */
  body(outgoing: Outgoing): object;
  /** These providers report errors in a JSON body, usually with HTTP status 200. */
  readonly reply?: { readonly code: string; readonly message: string; readonly retriableCodes: readonly number[] };
}

const hmac = (key: string, text: string): Buffer => createHmac('sha256', key).update(text).digest();
/** Feishu and WeCom interpret `<at …>` and `<@…>` even in text messages. */
const withoutTags = (text: string): string => text.replace(/<(?! \d)/g, '＜');

const PROVIDERS: Readonly<Record<WebhookChannel['type'], Provider>> = {
  slack: {
    body: ({ text }) => ({
      text: text.replaceAll('&', '&amp;').replaceAll('<', '&lt;').replaceAll('>', '&gt;'),
      mrkdwn: false,
      unfurl_links: false,
    }),
  },
  dingtalk: {
    body({ url, secret, text, nowMs }) {
      if (secret !== '') {
        url.searchParams.set('timestamp', String(nowMs));
        url.searchParams.set('sign', hmac(secret, `${nowMs}\n${secret}`).toString('base64'));
      }
      return { msgtype: 'text', text: { content: text } };
    },
    reply: { code: 'errcode', message: 'errmsg', retriableCodes: [-1, 130101, 410100] },
  },
  wecom: {
    body: ({ text }) => ({ msgtype: 'text', text: { content: withoutTags(text) } }),
    reply: { code: 'errcode', message: 'errmsg', retriableCodes: [-1, 45009, 45033] },
  },
  feishu: {
    body({ secret, text, nowMs }) {
      const timestamp = String(Math.floor(nowMs / 1000));
      // Unlike DingTalk, Feishu uses the string as the key and signs an empty message.
      const signature =
        secret === '' ? {} : { timestamp, sign: hmac(`${timestamp}\n${secret}`, '').toString('base64') };
      return { ...signature, msg_type: 'text', content: { text: withoutTags(text) } };
    },
    reply: { code: 'code', message: 'msg', retriableCodes: [11232] },
  },
  webhook: { body: ({ notification, text }) => ({ version: 1, ...notification, text }) },
};

function jsonObject(text: string): Record<string, unknown> {
  try {
    return Object(JSON.parse(text));
  } catch {
    return {};
  }
}

/** Only a provider's error fields are reported, so that a channel cannot be used to read other servers' pages. */
function failureOf(type: WebhookChannel['type'], { status, text, retryAfterMs }: HttpResponse): Failure | undefined {
  const { reply } = PROVIDERS[type];
  const isRetriable = status === 408 || status === 429 || status >= 500;
  const fields = reply === undefined ? {} : jsonObject(text);
  const code = reply && fields[reply.code];
  if (reply !== undefined && typeof code === 'number' && code !== 0) {
    const reason = `error ${code}: ${String(fields[reply.message] ?? '')}`;
    if (!reply.retriableCodes.includes(code)) return { reason, isRetriable, retryAfterMs };
    return { reason, isRetriable: true, retryAfterMs: RATE_LIMIT_WAIT_MS };
  }
  if (status < 200 || status > 299) {
    const detail = type === 'slack' && /^[a-z_]{1,60}$/.test(text) ? `: ${text}` : '';
    return { reason: `HTTP status ${status}${detail}`, isRetriable, retryAfterMs };
  }
  if (reply === undefined || code === 0) return undefined;
  return { reason: `the response has no '${reply.code}' field; check the webhook URL`, isRetriable: false };
}

async function deliver(channel: Channel, notification: Notification, nowMs: number, signal: AbortSignal) {
  const { title, text } = renderNotification(notification, channel.language);
  if (channel.type === 'email') {
    const { from, to, password = '' } = channel;
    const rejected = await sendMail({ ...channel, password }, { from, to, subject: title, text }, TIMEOUT_MS);
    if (rejected.length === 0) return undefined;
    return { reason: `the server rejected ${rejected.join(', ')}`, isRetriable: false };
  }
  const [url, secret] = [new URL(channel.url ?? ''), channel.secret ?? ''];
  const json = JSON.stringify(PROVIDERS[channel.type].body({ url, secret, text, notification, nowMs }));
  const isSigned = channel.type === 'webhook' && secret !== '';
  const headers: Record<string, string> = isSigned
    ? { 'x-kts-signature': `sha256=${hmac(secret, json).toString('hex')}` }
    : {};
  return failureOf(channel.type, await httpPostJson({ url: url.href, timeoutMs: TIMEOUT_MS, signal }, json, headers));
}

/** Removes the channel's secrets, which a server may echo, and keeps the reason to one short line. */
function redacted(reason: string, channel: Channel): string {
  const secrets = channel.type === 'email' ? [channel.password] : [channel.secret];
  const tokens = channel.type === 'email' ? [] : (channel.url?.replace(/^.*?\/\/[^/]*/, '').match(/[\w-]{16,}/g) ?? []);
  let text = reason;
  for (const secret of [...secrets, ...tokens]) if (secret) text = text.replaceAll(secret, '***');
  return text.replace(/\p{Cc}+/gu, ' ').slice(0, 300);
}

/** Makes one attempt. Resolves to undefined if the provider accepted the notification. */
export async function sendNotification(
  channel: Channel,
  notification: Notification,
  nowMs: number,
  signal: AbortSignal,
): Promise<Failure | undefined> {
  const failure: Failure | undefined = await deliver(channel, notification, nowMs, signal).catch(
    // SMTP statuses from 500 are permanent. Network errors have no status.
    ({ message, responseCode = 0 }) => ({ reason: String(message), isRetriable: responseCode < 500 }),
  );
  return failure && { ...failure, reason: redacted(failure.reason, channel) };
}
