import { expect, it } from 'vitest';
import { inheritProducers } from '../../../src/storage/producers/inherited-producers.ts';
import { ProducerState } from '../../../src/storage/producers/producer-state.ts';
import { batch } from '../support.ts';

function stateOf(sequences: readonly number[]): ProducerState {
  const state = new ProducerState('t-0');
  for (const baseSequence of sequences)
    state.apply(batch({ producerId: 7, producerEpoch: 0, baseSequence, baseOffset: baseSequence }), 0);
  return state;
}

it.each([
  ['deletion has removed', [1, 2, 3], [], [1, 2, 3]],
  ['compaction has removed', [4, 5, 6, 7, 8], [0, 1, 2, 3, 8], [4, 5, 6, 7, 8]],
  ['compaction has removed after a common one', [4, 5, 6], [4, 6], [4, 5, 6]],
  ['only the copy knows', [8], [6, 7, 8], [6, 7, 8]],
])('gives a copy the batches that %s', (_, original, copied, expected) => {
  const copy = stateOf(copied);
  inheritProducers(stateOf(original), copy);
  expect(copy.get(7)).toEqual(stateOf(expected).get(7));
});
