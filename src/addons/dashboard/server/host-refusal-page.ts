/**
 * The page that a browser gets for an unexpected Host. It cannot load the dashboard's assets, and it reveals nothing,
 * because the request may come from a page that is attempting DNS rebinding.
 */
import { createHash } from 'node:crypto';
import type { Context } from 'hono';
import { html, raw } from 'hono/html';

const STYLE =
  ':root{color-scheme:light dark}body{font:16px/1.6 system-ui,sans-serif;max-width:40em;margin:12vh auto;padding:0 1.2em;' +
  'overflow-wrap:anywhere}h1{font-size:1.4em}pre{background:#8882;padding:.7em 1em;border-radius:6px;white-space:pre-wrap}';
const POLICY = `default-src 'none'; style-src 'sha256-${createHash('sha256').update(STYLE).digest('base64')}'; frame-ancestors 'none'`;

const STRINGS = {
  en: {
    title: 'The dashboard does not know this host name',
    why: (name: string) =>
      `To keep other websites out, the kts dashboard responds only to its own names, and ${name} is not one of them.`,
    allow:
      'If you gave its machine this name, stop the dashboard, and start it again from a shell in which you have run:',
    other:
      'You can also open it by the address that it printed when it started. Behind a proxy, start it with --public-url.',
  },
  zh: {
    title: '仪表板无法识别此主机名',
    why: (name: string) => `为防止其他网站访问，kts 仪表板只响应它自己的主机名，而 ${name} 不在其中。`,
    allow: '如果这是您为该机器设置的名称，请先停止仪表板，执行以下命令，然后在同一终端中重新启动：',
    other: '也可以使用仪表板启动时输出的地址访问。如果经过代理，请在启动时加上 --public-url。',
  },
};

export function hostRefusalPage(context: Context, host: string): Response | Promise<Response> {
  const language = /^\s*zh/i.test(context.req.header('accept-language') ?? '') ? 'zh' : 'en';
  const { title, why, allow, other } = STRINGS[language];
  // The name is offered for pasting into a shell.
  const name = /^[\w.-]{1,253}$/.test(host) ? host : 'NAME';
  const page = html`<!doctype html>
<html lang="${language}"><head><meta charset="utf-8"><meta name="viewport" content="width=device-width, initial-scale=1">
<title>${title}</title><style>${raw(STYLE)}</style></head>
<body><h1>${title}</h1><p>${why(name)}</p><p>${allow}</p><pre>export KTS_UI_ALLOWED_HOSTS=${name}</pre><p>${other}</p></body></html>
`;
  return context.html(page, 403, { 'content-security-policy': POLICY });
}
