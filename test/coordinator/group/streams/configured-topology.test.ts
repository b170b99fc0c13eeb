import { expect, it } from 'vitest';
import { configureTopology } from '../../../../src/coordinator/group/streams/configured-topology.ts';

const LENGTH = 400;
const topic = (name: string) => ({ name, partitions: 0, replicationFactor: 0, topicConfigs: [] });

it('traverses a long chain of subtopologies once, even in reverse order', () => {
  let looks = 0;
  const subtopologies = Array.from({ length: LENGTH }, (_, i) => ({
    ...{ subtopologyId: String(i), sourceTopicRegex: [], stateChangelogTopics: [], copartitionGroups: [] },
    sourceTopics: i === LENGTH - 1 ? ['t'] : [],
    repartitionSinkTopics: i === 0 ? [] : [`r${i - 1}`],
    get repartitionSourceTopics() {
      looks++;
      return i === LENGTH - 1 ? [] : [topic(`r${i}`)];
    },
  }));
  const { missingTopics } = configureTopology({ epoch: 0, subtopologies }, (name) => (name === 't' ? 3 : undefined));
  expect(missingTopics.map(({ partitions }) => partitions)).toEqual(Array(LENGTH - 1).fill(3));
  expect(looks).toBeLessThan(20 * LENGTH);
});
