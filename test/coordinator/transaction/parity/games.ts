/** The recorded games. */
import type { Game } from './game.ts';

/** The starting epoch of games that soon exhaust their epochs. */
export const NEARLY_EXHAUSTED = 32_762;

export interface RecordedGame extends Omit<Game, 'transactionalId'> {
  readonly isNearlyExhausted: boolean;
}

export function gamesOf(level: number): RecordedGame[] {
  return Array.from({ length: 24 }, (_, n) => {
    const isNearlyExhausted = n % 8 === 7;
    return {
      level,
      name: `game ${n}`,
      seed: `transactions at level ${level}, game ${n}`,
      steps: isNearlyExhausted ? 120 : 60,
      isNearlyExhausted,
    };
  });
}
