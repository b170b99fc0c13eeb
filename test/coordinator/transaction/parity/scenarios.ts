/** The recorded scenarios. */
import type { Scenario } from './scenario.ts';

/** The starting epoch of scenarios that soon exhaust their epochs. */
export const NEARLY_EXHAUSTED = 32_762;

export interface RecordedScenario extends Omit<Scenario, 'transactionalId'> {
  readonly isNearlyExhausted: boolean;
}

export function scenariosOf(level: number): RecordedScenario[] {
  return Array.from({ length: 24 }, (_, n) => {
    const isNearlyExhausted = n % 8 === 7;
    return {
      level,
      name: `scenario ${n}`,
      // The recorded responses depend on the exact text of the seed.
      seed: `transactions at level ${level}, game ${n}`,
      steps: isNearlyExhausted ? 120 : 60,
      isNearlyExhausted,
    };
  });
}
