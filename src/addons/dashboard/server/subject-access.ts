/** Relates the subjects of a schema registry to the topics for which roles grant permissions. The browser code shares this file. */
import { splitSubject } from '../../../schemas/registry-api.ts';
import type { Resource } from './permissions.ts';

export const ALL_TOPICS: Resource = { topic: '*' };

/** The topic of a subject that is named after one. */
export function topicOf(subject: string): string | undefined {
  return /^([\w.-]+)-(?:key|value)$/.exec(splitSubject(subject).name)?.[1];
}

/** A subject that is not named after a topic may be used by any, so it needs the permission for all of them. */
export function resourceOf(subject: string): Resource {
  return { topic: topicOf(subject) ?? '*' };
}

/** The user needs the permission for each of these. A subject in another context may belong to a topic of the same name in another cluster. */
export function resourcesToChange(subject: string): Resource[] {
  return splitSubject(subject).context === '.' ? [resourceOf(subject)] : [ALL_TOPICS, resourceOf(subject)];
}
