/** The parts that features add to the page of a topic. */
import type { ComponentType } from 'preact';
import { TopicChanges } from '../changes/topics.tsx';
import { MessagesTab } from './messages/messages.tsx';
import { ProduceButton } from './messages/produce.tsx';
import { strings } from './messages/strings.ts';

export interface TopicProps {
  readonly topic: string;
  readonly partitionCount: number;
}

export interface TopicTab {
  /** The value of the `tab` query parameter. */
  readonly id: string;
  readonly label: string;
  readonly component: ComponentType<TopicProps>;
}

/** These tabs precede Partitions, Consumers and Configuration. The first tab is the default. */
export const TOPIC_TABS: readonly TopicTab[] = [{ id: 'messages', label: strings.messages, component: MessagesTab }];

/** Buttons in the page header. They are hidden in read-only mode. */
export const TOPIC_ACTIONS: readonly ComponentType<TopicProps>[] = [TopicChanges, ProduceButton];
