/** The parts that features add to the page of a topic. */
import type { ComponentType } from 'preact';
import { TopicChanges } from '../changes/topics.tsx';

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
export const TOPIC_TABS: readonly TopicTab[] = [];

/** Buttons in the page header. They are hidden in read-only mode. */
export const TOPIC_ACTIONS: readonly ComponentType<TopicProps>[] = [TopicChanges];
