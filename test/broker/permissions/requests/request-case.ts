/** The RequestCase type and helpers for building its requests. */
import type { ApiName } from '../../../../src/protocol/apis.ts';
import type { Permissions } from '../permissions.ts';

/** The broker's state: topics, groups and transactional ids named `mine` and `theirs`. */
export interface BrokerState {
  /** The ids of the two topics by name. */
  readonly topicIds: ReadonlyMap<string, string>;
}

export interface RequestCase {
  readonly api: ApiName;
  readonly title: string;
  /** The permissions that allow everything on `mine`. */
  readonly needs: Permissions;
  /** Fields that the version lacks are left out. */
  readonly body: (state: BrokerState, version: number) => object;
  /** Response fields to ignore. */
  readonly hidden?: readonly string[];
  /** kts words its messages differently, so they are not compared. */
  readonly messagesDiffer?: true;
  /** The first version that supports this request. */
  readonly since?: number;
}

/** Two names that exist and two that do not. */
export const FOUR_NAMES = ['mine', 'mine-missing', 'theirs', 'theirs-missing'] as const;
export const UNKNOWN_ID = '7Zo3DSt3QpGIvqNjWeKjJw';

/** Builds an entry for each of the four topics. */
export function fourTopics<T>(of: (name: string) => T): T[] {
  return FOUR_NAMES.map(of);
}

/** Three topic ids: `mine`, `theirs` and an unknown one. */
export function threeIds({ topicIds }: BrokerState): string[] {
  return [topicIds.get('mine') as string, topicIds.get('theirs') as string, UNKNOWN_ID];
}
