/** The base class of the performance tools, which print Kafka's progress lines while they run. */
import { Command } from '../command.ts';
import { formatOf } from '../show/format.ts';

export abstract class PerfCommand<Data> extends Command<Data> {
  /** Prints a progress line. Output formats other than text print only the final result. */
  protected line(text: string): void {
    if (!this.strict && formatOf(this.context, this.options) !== 'text') return;
    this.print(text);
    this.context.output.flush();
  }

  /** Warns that fewer records arrived than were requested. */
  protected warnAboutTimeout(timeoutMs: number): void {
    const advice = 'You can use the --timeout option to increase the timeout.';
    const text = `Exiting before consuming the expected number of records: timeout (${timeoutMs} ms) exceeded. ${advice}`;
    if (this.strict) this.print(`WARNING: ${text}`);
    else
      this.context.output.err(`kts: stopped before reading all requested records: none arrived for ${timeoutMs} ms\n`);
  }
}
