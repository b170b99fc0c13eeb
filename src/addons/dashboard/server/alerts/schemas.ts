/** Alert rules, silences and channels as the API accepts them and the data file stores them. */
import { z } from 'zod';
import { RULE_KINDS, type RuleKind } from './rule-kinds.ts';
import { MAX_ROWS } from './store.ts';

const line = (maxLength: number) =>
  z
    .string()
    .trim()
    .max(maxLength)
    .regex(/^\P{Cc}*$/u, 'must not contain control characters');
const name = line(80).min(1, 'must not be empty');
const address = z
  .string()
  .trim()
  .max(254)
  .regex(/^[^\s@<>,;"]+@[^\s@<>,;"]+$/, 'must be an e-mail address');
const secret = z.string().max(500).optional();

export const ruleKindSchema = z.enum(Object.keys(RULE_KINDS) as RuleKind[]);

export const ruleSchema = z
  .strictObject({
    name,
    kind: ruleKindSchema,
    pattern: line(255)
      .default('')
      .describe('Selects topics, groups or findings; * matches any text. Empty selects all.'),
    severity: z
      .enum(['notice', 'warning', 'critical'])
      .optional()
      .describe('The lowest severity that fires a finding rule. The default is warning.'),
    threshold: z.number().min(0).max(Number.MAX_SAFE_INTEGER).default(0),
    forSeconds: z.int().min(0).max(86_400).default(60),
    channelIds: z.array(z.int()).max(MAX_ROWS.channels).default([]),
    isEnabled: z.boolean().default(true),
  })
  .refine(({ kind, threshold }) => kind !== 'disk-usage' || threshold < 100, {
    path: ['threshold'],
    message: 'must be a percentage below 100',
  })
  .refine(({ kind, threshold }) => kind !== 'rate-below' || threshold > 0, {
    path: ['threshold'],
    message: 'must be greater than 0, because no rate is below 0',
  });

export const silenceSchema = z.strictObject({
  ruleId: z.int().nullable().default(null).describe('Null silences every rule of the cluster.'),
  subject: z.string().max(32_767).nullable().default(null).describe('Null silences every alert of the rule.'),
  minutes: z.int().min(1).max(43_200),
  comment: line(200).default(''),
});

function isWebhookUrl(text: string): boolean {
  return /^https?:$/.test(URL.parse(text)?.protocol ?? '');
}

const common = { name, language: z.enum(['en', 'zh']).default('en') };

/** An update that omits `url` or `password` keeps the stored value. An omitted `secret` is kept only with the stored URL. */
export const channelSchema = z.discriminatedUnion('type', [
  z.strictObject({
    ...common,
    type: z.enum(['slack', 'dingtalk', 'wecom', 'feishu', 'webhook']),
    url: line(2_000).refine(isWebhookUrl, 'must be an HTTP or HTTPS URL').optional(),
    secret,
  }),
  z.strictObject({
    ...common,
    type: z.literal('email'),
    host: line(253).regex(
      /^(?:[\w.-]+|[\da-f]*:[\da-f]*:[\da-f:.]*)$/i,
      'must be a host name or address, without a port',
    ),
    port: z.int().min(1).max(65_535).default(587),
    security: z.enum(['starttls', 'tls', 'none']).default('starttls'),
    username: line(254).default(''),
    password: secret,
    from: address,
    to: z.array(address).min(1).max(50),
  }),
]);

export type RuleSettings = z.output<typeof ruleSchema> & {
  /** The patterns of the topics that count for a group's lag: those that the rule's creator could see. Absent for all. */
  readonly topics?: string[] | undefined;
};
export type Rule = RuleSettings & { readonly id: number };
export type Channel = z.output<typeof channelSchema>;
export type WebhookChannel = Exclude<Channel, { type: 'email' }>;
