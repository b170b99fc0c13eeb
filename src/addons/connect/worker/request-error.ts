/** The failure of an operation on connectors, with the HTTP status that Java's worker gives it. */
import { KtsError } from '../../../base/kts-error.ts';

export class RequestError extends KtsError {
  readonly status: number;

  constructor(status: number, message: string) {
    super(message);
    this.status = status;
  }
}
