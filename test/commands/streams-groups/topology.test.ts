/** Brokers keep topologies only with a plugin: here one is made up, with the text that Kafka's tool makes of it. */
import { expect, it } from 'vitest';
import { topologyText } from '../../../src/commands/streams-groups/topology.ts';

const node = (name: string, nodeType: number, more: object = {}) => {
  return { name, nodeType, sourceTopics: [], sinkTopic: null, stores: [], successors: [], ...more };
};

it('draws sources, processors and sinks with their neighbours', () => {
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
