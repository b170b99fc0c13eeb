/** Names the topic in which a mirror saves the values of the keys that it deletes from another topic. */
import { murmur2 } from '../../base/murmur2.ts';

const PREFIX = '__kts-removed.';
const MAX_LENGTH = 249;

export function removedValuesTopic(topic: string): string {
  const name = PREFIX + topic;
  if (name.length <= MAX_LENGTH) return name;
  const suffix = `-${(murmur2(Buffer.from(name)) >>> 0).toString(16)}`;
  return name.slice(0, MAX_LENGTH - suffix.length) + suffix;
}

/** Reports whether `topic` may hold the values of a topic that matches. A shortened name may stand for any topic. */
export function holdsRemovedValuesOf(topic: string, matches: (topic: string) => boolean): boolean {
  return topic.startsWith(PREFIX) && (topic.length === MAX_LENGTH || matches(topic.slice(PREFIX.length)));
}
