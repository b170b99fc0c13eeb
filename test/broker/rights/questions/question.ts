/** The Question type and helpers for building its requests. */
import type { ApiName } from '../../../../src/protocol/apis.ts';
import type { Rights } from '../rights.ts';

/** The broker's state: topics, groups and transactional ids named `mine` and `theirs`. */
export interface World {
  /** The ids of the two topics by name. */
  readonly topicIds: ReadonlyMap<string, string>;
}

export interface Question {
  readonly api: ApiName;
  readonly title: string;
  /** The permissions that allow everything on `mine`. */
  readonly needs: Rights;
  /** Fields that the version lacks are left out. */
  readonly ask: (world: World, version: number) => object;
  /** Response fields to ignore. */
  readonly hidden?: readonly string[];
  /** kts words its messages differently, so they are not compared. */
  readonly hasOwnWords?: true;
  /** The first version that supports this question. */
  readonly since?: number;
}

/** Two names that exist and two that do not. */
export const FOUR = ['mine', 'mine-missing', 'theirs', 'theirs-missing'] as const;
export const UNKNOWN_ID = '7Zo3DSt3QpGIvqNjWeKjJw';

/** Builds an entry for each of the four topics. */
export function fourTopics<T>(of: (name: string) => T): T[] {
  return FOUR.map(of);
}

/** Three topic ids: `mine`, `theirs` and an unknown one. */
export function threeIds({ topicIds }: World): string[] {
  return [topicIds.get('mine') as string, topicIds.get('theirs') as string, UNKNOWN_ID];
}
