/** Words findings in the page's language. */
import {
  type AreaText,
  inStyle,
  joinTexts,
  type Style,
  wordAdvice,
  wordCause,
} from '../../../../diagnosis/area-text.ts';
import { ENGLISH } from '../../../../diagnosis/english.ts';
import type { Advice, Cause, PossibleCause, Repair } from '../../../../diagnosis/finding.ts';
import type { Condition } from '../../../../diagnosis/groups/causes.ts';
import { formatBytes, formatDuration } from '../../format.ts';
import { defineStrings } from '../../language.ts';
import { CLUSTER_TEXT } from './areas/cluster.ts';
import { FLOW_TEXT } from './areas/flows.ts';
import { GROUP_TEXT } from './areas/groups.ts';
import { LOG_TEXT } from './areas/logs.ts';
import { sentences } from './areas/phrases.ts';
import { SERVICE_TEXT } from './areas/services.ts';
import { TRAFFIC_TEXT } from './areas/traffic.ts';
import { OWN_ENGLISH } from './own-english.ts';

const STYLE: Style = { record: 'message', bytes: formatBytes, span: formatDuration };
const PERIOD = defineStrings({ en: '.', zh: '。' });
const TEXT = defineStrings<AreaText>({
  en: joinTexts(ENGLISH, OWN_ENGLISH),
  zh: joinTexts(CLUSTER_TEXT, FLOW_TEXT, GROUP_TEXT, LOG_TEXT, SERVICE_TEXT, TRAFFIC_TEXT),
});

export const CONDITIONS: Record<Condition, string> = defineStrings<Record<Condition, string>>({
  en: {
    'bad-record':
      "Skip the message only if the consumer's log shows that the message itself is invalid. Do not skip it if a schema, decryption key or codec is missing, or if a service is down.",
    'dead-producer': 'Abort the transaction only if the producer is gone for good.',
    'wrong-commit': 'Reset to the end only if the group has handled every message in the log.',
  },
  zh: {
    'bad-record':
      '只有当消费者的日志表明消息本身无效时，才跳过该消息。如果是缺少 Schema、解密密钥或编解码器，或某个服务不可用，请勿跳过。',
    'dead-producer': '只有确认生产者不会再恢复时，才中止事务。',
    'wrong-commit': '只有当该组已处理日志中的所有消息时，才重置到末尾。',
  },
});

export const CHECKS = Object.fromEntries(
  Object.entries(TEXT.checks).map(([check, name]) => [check, inStyle(name, STYLE)]),
) as AreaText['checks'];

export const possibleCauseText = (name: PossibleCause): string => inStyle(TEXT.possibleCauses[name], STYLE);

export function wordingOf(cause: Cause): readonly [title: string, evidence: string] {
  const [headline, ...evidence] = wordCause(TEXT, cause, STYLE);
  // Configs keep their case, and so do the names with which the dashboard's own titles may start.
  const isShared = TEXT.causes[cause.cause] === ENGLISH.causes[cause.cause];
  const title = isShared ? headline.replace(/^\w(?=\w* )/, (first) => first.toUpperCase()) : headline;
  return [title, sentences(...evidence)];
}

/** Returns undefined for a repair that is not advice. */
export function adviceText(repair: Repair): string | undefined {
  return repair.action in TEXT.advice ? wordAdvice(TEXT, repair as Advice, STYLE) + PERIOD : undefined;
}
