import { createHmac } from 'node:crypto';
import { once } from 'node:events';
import { type AddressInfo, createServer } from 'node:net';
import { expect, it, onTestFinished } from 'vitest';
import { sendNotification } from '../../../../../src/addons/dashboard/server/alerts/channels.ts';
import { channelSchema } from '../../../../../src/addons/dashboard/server/alerts/schemas.ts';
import { startMailServer, startReceiver } from './receiver.ts';

const NOW_MS = 1_700_000_000_500;

function send(settings: object, subjects = ['billing']) {
  const rule = { id: 1, name: 'Slow', kind: 'lag-seconds', threshold: 60 } as const;
  const alerts = subjects.map((subject) => ({ subject, value: 252, sinceMs: 0 }));
  const notification = { status: 'firing', atMs: NOW_MS, cluster: 'prod', rule, alerts } as const;
  return sendNotification(
    channelSchema.parse({ name: 'ops', ...settings }),
    notification,
    NOW_MS,
    new AbortController().signal,
  );
}

it('escapes names for Slack and keeps them on one line', async () => {
  const { url, json } = await startReceiver([200, 'ok']);
  expect(await send({ type: 'slack', url }, ['<!channel>\n&'])).toBeUndefined();
  expect(json()).toEqual({
    text: '[kts] FIRING: Slow (prod)\nGroup &lt;!channel&gt;\uFFFD&amp; is 4 min 12 s behind\nCondition: &gt; 1 min\nTime: 2023-11-14 22:13:20 UTC',
    mrkdwn: false,
    unfurl_links: false,
  });
});

it('signs a DingTalk message in the URL, with a timestamp in milliseconds', async () => {
  const { url, requests, json } = await startReceiver([200, '{"errcode":0,"errmsg":"ok"}']);
  expect(await send({ type: 'dingtalk', url, secret: 'SEC1', language: 'zh' })).toBeUndefined();
  expect(Object.fromEntries(requests[0]?.url.searchParams ?? [])).toEqual({
    key: '0123456789abcdef-token',
    timestamp: '1700000000500',
    sign: createHmac('sha256', 'SEC1').update('1700000000500\nSEC1').digest('base64'),
  });
  expect(json()).toEqual({
    msgtype: 'text',
    text: { content: expect.stringContaining('消费者组 billing 落后 4 分 12 秒') },
  });
});

it('signs a Feishu message in the body, with a timestamp in seconds', async () => {
  const { url, json } = await startReceiver([200, '{"code":0,"msg":"success"}']);
  expect(await send({ type: 'feishu', url, secret: 's' }, ['<at user_id="all">'])).toBeUndefined();
  expect(json()).toEqual({
    timestamp: '1700000000',
    sign: createHmac('sha256', '1700000000\ns').digest('base64'),
    msg_type: 'text',
    content: { text: expect.not.stringContaining('<at') },
  });
});

it("accepts Feishu's older confirmation", async () => {
  const { url } = await startReceiver([200, '{"StatusCode":0,"StatusMessage":"success"}']);
  expect(await send({ type: 'feishu', url })).toBeUndefined();
});

it("stays within WeCom's 2,048 bytes", async () => {
  const { url, json } = await startReceiver([200, '{"errcode":0}']);
  await send({ type: 'wecom', url }, Array(500).fill('组'.repeat(1000)));
  expect(json().text.content).toContain('and 499 more');
  expect(Buffer.byteLength(json().text.content)).toBeLessThan(2048);
});

it('signs the body of a generic webhook', async () => {
  const { url, requests, json } = await startReceiver([204]);
  await send({ type: 'webhook', url, secret: 's' });
  const signature = createHmac('sha256', 's')
    .update(requests[0]?.body ?? '')
    .digest('hex');
  expect(requests[0]?.headers['x-kts-signature']).toBe(`sha256=${signature}`);
  expect(json()).toMatchObject({ version: 1, status: 'firing', alerts: [{ subject: 'billing', value: 252 }] });
});

it.each([
  ['slack', 410, 'channel_is_archived', 'HTTP status 410: channel_is_archived', false],
  ['slack', 429, '', 'HTTP status 429', true],
  [
    'dingtalk',
    200,
    '{"errcode":310000,"errmsg":"sign not match"}',
    expect.stringMatching(/^error 310000: check the bot's/),
    false,
  ],
  [
    'dingtalk',
    200,
    '{"errcode":130101,"errmsg":"too fast"}',
    'error 130101: the provider is busy or limits the rate',
    true,
  ],
  [
    'wecom',
    200,
    '{"errcode":93000,"errmsg":"bad 0123456789abcdef-token"}',
    'error 93000: the webhook URL is invalid',
    false,
  ],
  ['feishu', 200, '{"code":7,"msg":"private"}', "error 7: see the provider's list of error codes", true],
  ['feishu', 400, '{"code":9499}', 'error 9499: the provider is busy or limits the rate', true],
  ['dingtalk', 200, '{"errcode":660026}', 'error 660026: the provider is busy or limits the rate', true],
  ['slack', 404, 'private_word', 'HTTP status 404', true],
  ['feishu', 200, '{"code":11232,"msg":"limited"}', 'error 11232: the provider is busy or limits the rate', true],
  ['feishu', 200, '<html>', "the response has no 'code' field; check the webhook URL", true],
  ['webhook', 500, 'private page', 'HTTP status 500', true],
  ['webhook', 301, '', 'HTTP status 301', false],
  ['webhook', 400, '', 'HTTP status 400', false],
])('reports a failure of %s with status %i and body %s', async (type, status, body, reason, isRetriable) => {
  const { url, requests } = await startReceiver([status, body, { location: '/other' }]);
  expect(await send({ type, url })).toMatchObject({ reason, isRetriable });
  expect(requests).toHaveLength(1);
});

it('sends e-mail, and never falls back from STARTTLS to plain text', async () => {
  const { port, lines } = await startMailServer((address) => (address.startsWith('nobody') ? '550 unknown' : '250 ok'));
  const settings = {
    type: 'email',
    host: '127.0.0.1',
    port,
    username: 'u',
    password: 'pw',
    from: 'kts@example.com',
    to: ['ops@example.com'],
  };
  expect(await send(settings)).toMatchObject({ reason: expect.stringContaining('STARTTLS'), isRetriable: false });
  expect(lines.join()).not.toContain('AUTH');
  expect(await send({ ...settings, security: 'none' })).toBeUndefined();
  expect(lines).toEqual(
    expect.arrayContaining([
      `AUTH PLAIN ${btoa('\0u\0pw')}`,
      'Subject: [kts] FIRING: Slow (prod)',
      'Group billing is 4 min 12 s behind',
    ]),
  );
  const partial = await send({ ...settings, security: 'none', to: ['ops@example.com', 'nobody@example.com'] });
  expect(partial?.reason).toBe('the server rejected nobody@example.com with status 550');
});

it('does not report the greeting of a server that does not speak SMTP', async () => {
  const server = createServer((socket) => socket.on('error', () => {}).end('private greeting\r\n'));
  await once(server.listen(0, '127.0.0.1'), 'listening');
  onTestFinished(() => void server.close());
  const { port } = server.address() as AddressInfo;
  const failure = await send({ type: 'email', host: '127.0.0.1', port, from: 'a@example.com', to: ['b@example.com'] });
  expect(failure?.reason).toMatch(/^the server does not speak SMTP/);
});
