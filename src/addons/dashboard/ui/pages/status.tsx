/** Links and status indicators that several pages show. */

import type { Gap, Output } from '../api.ts';
import { EmptyState, Tag, type Tone } from '../components/layout.tsx';
import { Name } from '../components/table.tsx';
import { formatAtLeast, formatBounds, formatBytes, formatCount, formatDuration, formatRate } from '../format.ts';
import { href } from '../router.ts';
import { common } from '../strings.ts';
import { text } from './strings.ts';

export type Topic = Output<'/clusters/:cluster/topics'>['rows'][number];
export type Group = Output<'/clusters/:cluster/groups'>['rows'][number];

/** Consumers commit every few seconds, so a healthy group is always slightly behind. */
const LATE_MS = 60_000;

/** With `isUncertain`, `behindMs` is a lower bound, or null if it is unknown. */
interface Behind {
  readonly behindMs: number | null;
  readonly isUncertain: boolean;
}

export function lagTone({ behindMs }: Behind): Tone {
  return behindMs !== null && behindMs >= LATE_MS ? 'warn' : 'plain';
}

export function formatBehind({ behindMs, isUncertain }: Behind): string {
  if (!isUncertain) return formatDuration(behindMs);
  return behindMs === null ? text.unknown : formatAtLeast(formatDuration, null, behindMs);
}

export function formatLag({ lag, lagAtMost, isLagExact }: Pick<Group, 'lag' | 'lagAtMost' | 'isLagExact'>): string {
  if (isLagExact) return formatCount(lag);
  return lag === null && lagAtMost === null ? text.unknown : formatBounds(formatCount, lag, lagAtMost);
}

/** A figure for a spreadsheet: a plain number, unless only a lower bound is known. */
export function csvFigure(value: number | null | undefined, atLeast?: number | null): number | string | null {
  return value ?? (atLeast == null ? null : `≥ ${atLeast}`);
}

export function csvLag({ lag, lagAtMost, isLagExact }: Parameters<typeof formatLag>[0]): number | string | null {
  if (isLagExact) return lag;
  return lag === null && lagAtMost === null ? text.unknown : formatBounds(String, lag, lagAtMost);
}

export function lagText(group: Behind): string {
  if (group.behindMs === null) return formatBehind(group);
  return group.behindMs === 0 ? text.upToDate : text.behind(formatBehind(group));
}

export function TimeBehind({ of }: { of: Behind }) {
  return <span class={`text-${lagTone(of)}`}>{of.behindMs === 0 ? text.upToDate : formatBehind(of)}</span>;
}

const TOPIC_FORMATS = {
  messages: formatCount,
  sizeBytes: formatBytes,
  remoteBytes: formatBytes,
  messagesPerSecond: formatRate,
};

export function topicFigure(topic: Topic, field: keyof typeof TOPIC_FORMATS): string {
  return formatAtLeast(TOPIC_FORMATS[field], topic[field], topic.atLeast[field]);
}

type CountedTopic = Pick<Topic, 'messages' | 'atLeast'> & { isMessagesUpperBound: boolean };

export function MessageCount({ topic: { messages, atLeast, isMessagesUpperBound } }: { topic: CountedTopic }) {
  if (!isMessagesUpperBound || messages === 0) return <>{formatAtLeast(formatCount, messages, atLeast.messages)}</>;
  if (messages === null) return <>{text.unknown}</>;
  return <span title={text.countsOffsets}>≤ {formatCount(messages)}</span>;
}

export function csvMessageCount({ messages, atLeast, isMessagesUpperBound }: CountedTopic) {
  if (!isMessagesUpperBound || messages === 0) return csvFigure(messages, atLeast.messages);
  return messages === null ? null : `≤ ${messages}`;
}

/** For a table that has one column for the size. */
export function TopicSize({ topic }: { topic: Topic }) {
  return (
    <>
      {topicFigure(topic, 'sizeBytes')}
      {topic.remoteBytes !== undefined && <div class="dim">{text.plusRemote(topicFigure(topic, 'remoteBytes'))}</div>}
    </>
  );
}

export function LagTrend({ group }: { group: Group }) {
  if (!group.isLagExact && group.lagAtMost === null) return <Tag tone="warn">{text.uncertain}</Tag>;
  if (lagTone(group) !== 'warn' || !group.growth) return null;
  return group.growth > 0 ? <Tag tone="warn">{text.growing}</Tag> : <Tag>{text.catchingUp}</Tag>;
}

export function GroupState({ state }: { state: string }) {
  const tone = state === 'Stable' ? 'ok' : ['Empty', 'Dead'].includes(state) ? 'plain' : 'warn';
  return <Tag tone={tone}>{text.groupStates[state] ?? state}</Tag>;
}

/** Formats a number of unhealthy partitions, which is a lower bound while the metadata may be outdated. */
export function formatUnhealthy(count: number, { isHealthUnknown }: Pick<Topic, 'isHealthUnknown'>): string {
  if (!isHealthUnknown) return formatCount(count);
  return count > 0 ? formatAtLeast(formatCount, null, count) : text.unknown;
}

export function TopicHealth({ topic }: { topic: Topic }) {
  if (topic.offline > 0) return <Tag tone="bad">{`${text.offline}: ${formatUnhealthy(topic.offline, topic)}`}</Tag>;
  if (topic.underReplicated > 0) {
    return <Tag tone="warn">{`${text.underReplicated[0]}: ${formatUnhealthy(topic.underReplicated, topic)}`}</Tag>;
  }
  if (topic.isHealthUnknown) return <Tag tone="warn">{text.healthUnknown}</Tag>;
  return <Tag tone="ok">{text.inSync}</Tag>;
}

export function LinkTo({ kind, name }: { kind: 'topics' | 'groups' | 'brokers'; name: string | number }) {
  return (
    <a href={href([kind, name])}>
      <Name of={String(name)} />
    </a>
  );
}

export function TopicLinks({ topics }: { topics: readonly string[] }) {
  return (
    <span class="list">
      {topics.slice(0, 3).map((name) => (
        <LinkTo key={name} kind="topics" name={name} />
      ))}
      {topics.length > 3 && <span class="dim">+{topics.length - 3}</span>}
    </span>
  );
}

/** `share` is the filled part, from 0 to 1. The same figure is always shown as text nearby. */
export function Bar({ share, kind }: { share: number; kind: 'position' | 'meter' }) {
  return (
    <span class={`bar ${kind}`}>
      <i style={{ width: `${Math.min(1, Math.max(0, share)) * 100}%` }} />
    </span>
  );
}

/** The empty state of a list. It does not claim that nothing exists if the list is incomplete. */
export function NoRows(props: { isFiltered: boolean; gaps: readonly Gap[]; title: string; hint: string }) {
  if (props.isFiltered) return <EmptyState title={common.noMatches} />;
  const isIncomplete = props.gaps.some(({ what }) => what === 'groups' || what === 'transactions');
  return isIncomplete ? (
    <EmptyState title={text.noneListed} />
  ) : (
    <EmptyState title={props.title}>{props.hint}</EmptyState>
  );
}
