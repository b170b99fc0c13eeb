import { expect, it } from 'vitest';
import { outside } from '../../support/sim/outside.ts';
import { runMovesSeed } from './moves.ts';

const SEEDS = Array.from({ length: 30 }, (_, index) => String(index + 1));

it.each(SEEDS)('keeps synced records through power failures during moves, with seed %s', (seed) =>
  outside(() => expect(runMovesSeed(seed).failure).toBeNull()),
);
