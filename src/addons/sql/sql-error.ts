/** The error for a statement that the user has to change. */
import { EXIT, KtsError } from '../../base/kts-error.ts';

export function sqlError(problem: string, hint = 'for example: select * from orders limit 10'): KtsError {
  return new KtsError(`invalid query: ${problem}`, { exitCode: EXIT.usage, hint });
}
