/** What the commands that measure have in common: Kafka's lines, printed while the work goes on. */
import { Command } from '../command.ts';
import { formatOf } from '../show/format.ts';

export abstract class MeasuringCommand<Data> extends Command<Data> {
  /** Prints one of Kafka's lines while the work goes on; tables and the like have only the end. */
  protected line(text: string): void {
    if (!this.strict && formatOf(this.context, this.options) !== 'text') return;
    this.print(text);
    this.context.output.flush();
  }

  /** Fewer records came than were asked for. */
  protected warnOfTimeout(timeoutMs: number): void {
    const advice = 'You can use the --timeout option to increase the timeout.';
    const text = `Exiting before consuming the expected number of records: timeout (${timeoutMs} ms) exceeded. ${advice}`;
    if (this.strict) this.print(`WARNING: ${text}`);
    else this.context.output.err(`kts: fewer records than asked for came within ${timeoutMs} ms of each other\n`);
  }
}
