/** Words findings in the page's language. */
import { definitionOf } from '../../../../diagnosis/causes/all.ts';
import type { Cause, PossibleCause, Repair } from '../../../../diagnosis/finding.ts';
import { CHECK_NAMES } from '../../../../diagnosis/wording/checks.ts';
import { CONDITIONS, type Condition } from '../../../../diagnosis/wording/conditions.ts';
import { POSSIBLE_CAUSES } from '../../../../diagnosis/wording/possible-causes.ts';
import type { Style } from '../../../../diagnosis/wording/style.ts';
import { isAdvice, wordAdvice, wordCause, wordText } from '../../../../diagnosis/wording/words.ts';
import { formatBytes, formatDuration } from '../../format.ts';
import { defineStrings } from '../../language.ts';

const { variant, period, space } = defineStrings<{ variant: Style['variant']; period: string; space: string }>({
  en: { variant: 'dashboard', period: '.', space: ' ' },
  zh: { variant: 'zh', period: '。', space: '' },
});
const STYLE: Style = { variant, record: 'message', bytes: formatBytes, span: formatDuration };

export const CHECKS = Object.fromEntries(
  Object.entries(CHECK_NAMES).map(([check, name]) => [check, wordText(name, STYLE)]),
) as Record<keyof typeof CHECK_NAMES, string>;

export const conditionText = (name: Condition): string => wordText(CONDITIONS[name], STYLE);
export const possibleCauseText = (name: PossibleCause): string => wordText(POSSIBLE_CAUSES[name], STYLE);

export function wordingOf(cause: Cause): readonly [title: string, evidence: string] {
  const [headline, ...evidence] = wordCause(cause, STYLE);
  // Configs keep their case, and so do the names with which the dashboard's own titles may start.
  const isShared = definitionOf(cause)[variant] === undefined;
  const title = isShared ? headline.replace(/^\w(?=\w* )/, (first) => first.toUpperCase()) : headline;
  return [title, evidence.join(space)];
}

/** Returns undefined for a repair that is not advice. */
export function adviceText(repair: Repair): string | undefined {
  return isAdvice(repair) ? wordAdvice(repair, STYLE) + period : undefined;
}
