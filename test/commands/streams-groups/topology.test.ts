/**
 * Apache Kafka stores topologies only with a plugin, so this test uses a made-up one. The expected text is the output
 * of Kafka's tool.
 */
import { expect, it } from 'vitest';
import { topologyText } from '../../../src/commands/streams-groups/topology.ts';

const node = (name: string, nodeType: number, more: object = {}) => {
  return { name, nodeType, sourceTopics: [], sinkTopic: null, stores: [], successors: [], ...more };
};

it('prints sources, processors and sinks with their predecessors and successors', () => {
  const nodes = [
    node('src', 1, { sourceTopics: ['d2', 'b'], successors: ['p'] }),
    node('p', 2, { stores: ['s2', 's1'], successors: ['snk'] }),
    node('snk', 3, { sinkTopic: 'out' }),
  ];
  const source = node('gs', 1, { sourceTopics: ['g'], successors: ['gp'] });
  const globalStores = [{ source, processor: node('gp', 2, { stores: ['gst'] }) }];
  expect(topologyText({ subtopologies: [{ subtopologyId: '0', nodes }], globalStores })).toBe(`Topologies:
   Sub-topology: 0
    Source: src (topics: [b, d2])
      --> p
    Processor: p (stores: [s1, s2])
      --> snk
      <-- src
    Sink: snk (topic: out)
      <-- p

   Sub-topology: 1 for global store (will not generate tasks)
    Source: gs (topics: [g])
      --> gp
    Processor: gp (stores: [gst])
      --> none
      <-- gs

`);
});
