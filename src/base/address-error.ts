/** The error for an invalid broker address. */
import { EXIT, KtsError } from './kts-error.ts';
import { wideCharacterHint } from './wide-characters.ts';

/** `strictText` is the message that Kafka's tools print. */
export class AddressError extends KtsError {
  readonly strictText: string;

  constructor(
    message: string,
    strictText: string,
    hint = 'use HOST:PORT, and separate multiple addresses with commas',
  ) {
    super(message, { exitCode: EXIT.usage, hint: wideCharacterHint(message) ?? hint });
    this.strictText = strictText;
  }
}
