/** Formats delegation tokens in the columns of kafka-delegation-tokens.sh, and as data. */

import { dateFormatter } from '../../base/java/date-format.ts';
import { zonedTimeText } from '../../base/time-zone.ts';
import type { Shown } from '../../cli/show/shown.ts';
import type { DelegationToken, Principal } from '../../client/admin/tokens.ts';

const WIDTHS = [15, 30, 15, 15, 25, 15, 15, 15] as const;
const HEADS = ['TOKENID', 'HMAC', 'OWNER', 'REQUESTER', 'RENEWERS', 'ISSUEDATE', 'EXPIRYDATE', 'MAXDATE'];

export function principalText({ principalType, principalName }: Principal): string {
  return `${principalType}:${principalName}`;
}

/** Formats a time as `2026-01-31T12:00` in the local time zone. */
export const minuteText = dateFormatter("y-MM-dd'T'HH:mm", { isLocal: true });

export const zonedMinuteText = (ms: number): string => zonedTimeText(ms, 'minute');

const hmacText = ({ hmac }: DelegationToken) => Buffer.from(hmac).toString('base64');

function cellsOf(token: DelegationToken, timeText: (ms: number) => string): string[] {
  return [
    ...[token.tokenId, hmacText(token), principalText(token.owner), principalText(token.requester)],
    `[${token.renewers.map(principalText).join(', ')}]`,
    ...[token.issueTimestamp, token.expiryTimestamp, token.maxTimestamp].map((ms) => timeText(ms)),
  ];
}

/** Kafka's tool leaves a blank line before each row. */
export function tokensText(tokens: readonly DelegationToken[]): string {
  const lines = [HEADS, ...tokens.map((token) => cellsOf(token, minuteText))].map((cells) =>
    cells.map((cell, at) => cell.padEnd(WIDTHS[at] as number)).join(' '),
  );
  return lines.map((line) => `\n${line}\n`).join('');
}

export function showTokens(tokens: readonly DelegationToken[]): Shown {
  const columns = HEADS.map((head) => ({ head, key: head.toLowerCase() }));
  const data = tokens.map((token) => ({
    tokenId: token.tokenId,
    hmac: hmacText(token),
    owner: principalText(token.owner),
    requester: principalText(token.requester),
    renewers: token.renewers.map(principalText),
    issueTimestamp: token.issueTimestamp,
    expiryTimestamp: token.expiryTimestamp,
    maxTimestamp: token.maxTimestamp,
  }));
  const sheet = (timeText: (ms: number) => string) => ({
    columns,
    rows: tokens.map((token) => cellsOf(token, timeText)),
  });
  return { data, sheets: [sheet(zonedMinuteText)], csv: sheet(minuteText), empty: 'no tokens' };
}
