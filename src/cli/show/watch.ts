/**
 * `--watch`: repeats a command. On a terminal each result replaces the previous one, is cut to the screen, and is
 * redrawn when the terminal is resized. In a pipe the results are appended. Broker outages are reported without ending
 * the watch. It ends on Ctrl-C, or when the state that the command waits for is reached.
 */

import { stripVTControlCharacters } from 'node:util';
import { parsePeriod } from '../../base/duration.ts';
import { EXIT, KtsError } from '../../base/kts-error.ts';
import { zonedTimeText } from '../../base/time-zone.ts';
import { Cancellation } from '../cancellation.ts';
import type { CommandClass, CommandContext, StopReason } from '../command.ts';
import { usageError } from '../command-error.ts';
import { draw, type Output } from '../output.ts';
import type { ParsedOptions } from '../parser/parsed-options.ts';
import { STOP_EXIT } from '../stop-exit-code.ts';
import { escapeForTerminal } from '../terminal-output.ts';
import { printData } from './print.ts';
import type { Format } from './shown.ts';
import { displayWidth } from './width.ts';

const DEFAULT_SECONDS = 2;
const MIN_SECONDS = 0.1;
const HOME = '\u001b[H';
const CLEAR = '\u001b[2J\u001b[H';
const CLEAR_LINE = '\u001b[K';
const CLEAR_BELOW = '\u001b[J';

/** Buffers the output of one repetition. */
class FrameOutput implements Output {
  readonly #real: Output;
  text = '';

  constructor(real: Output) {
    this.#real = real;
  }

  get outIsTerminal(): boolean {
    return this.#real.outIsTerminal;
  }

  get errIsTerminal(): boolean {
    return false;
  }

  get colour(): boolean {
    return this.#real.colour;
  }

  out(text: string): void {
    this.text += this.outIsTerminal ? escapeForTerminal(text) : text;
  }

  draw(text: string): void {
    this.text += text;
  }

  err(text: string): void {
    if (this.outIsTerminal) this.out(text);
    else this.#real.err(text);
  }

  bytes(data: Uint8Array, start: number, end: number): void {
    this.out(Buffer.from(data.subarray(start, end)).toString());
  }

  flush(): void {}

  isAbandoned(): boolean {
    return this.#real.isAbandoned();
  }
}

function secondsOf(options: ParsedOptions): number {
  const text = options.value('watch');
  if (text === undefined) return DEFAULT_SECONDS;
  const seconds = (parsePeriod(text, 1000) ?? Number.NaN) / 1000;
  if (!(seconds >= MIN_SECONDS && seconds <= 86_400)) {
    throw usageError(`--watch must be a number of seconds, not '${text}'`, 'for example --watch 5');
  }
  return seconds;
}

/**
 * Cuts lines to the screen and says how many were omitted. Long lines take several rows, and the cursor needs the last
 * row.
 */
function cutToScreen(lines: readonly string[], rows: number, columns: number): readonly string[] {
  const heights = lines.map((line) => Math.max(1, Math.ceil(displayWidth(stripVTControlCharacters(line)) / columns)));
  const available = Math.max(3, rows - 1);
  if (heights.reduce((sum, height) => sum + height, 0) <= available) return lines;
  let used = 0;
  const kept = lines.findIndex((_, i) => {
    used += heights[i] as number;
    return used > available - 1;
  });
  return [...lines.slice(0, kept), `… ${lines.length - kept} more lines`];
}

class Watch {
  readonly #commandClass: CommandClass;
  readonly #options: ParsedOptions;
  readonly #context: CommandContext;
  readonly #format: Format;
  readonly #seconds: number;
  readonly #end = new Cancellation();
  #wake: () => void = () => undefined;
  #stoppedBy: StopReason | undefined;
  #frame = '';
  #drawn = false;
  /** Set once the result is final. */
  #exitCode: number | undefined;

  constructor(commandClass: CommandClass, options: ParsedOptions, context: CommandContext, format: Format) {
    this.#commandClass = commandClass;
    this.#options = options;
    this.#context = { ...context, memory: new Map() };
    this.#format = format;
    this.#seconds = secondsOf(options);
  }

  async run(): Promise<number> {
    const release = this.#context.onStop((why) => {
      this.#stoppedBy = why;
      this.#end.cancel();
      this.#wake();
    });
    const unsubscribe = this.#context.terminal?.onResize(() => {
      this.#drawn = false;
      this.#draw();
      // Fetch the next result immediately, so that it is laid out for the new width.
      this.#wake();
    });
    try {
      for (let first = true; this.#stoppedBy === undefined; first = false) {
        // An unresponsive broker must not delay Ctrl-C.
        const frame = await this.#end.race(this.#runOnce(first));
        if (frame === undefined || this.#stoppedBy !== undefined) break;
        this.#frame = frame;
        this.#draw();
        if (this.#exitCode !== undefined) return this.#exitCode;
        await this.#wait();
        if (this.#context.output.isAbandoned()) return EXIT.ok;
      }
    } finally {
      unsubscribe?.();
      release();
    }
    const reason = this.#stoppedBy;
    return reason === undefined || reason === 'EPIPE' ? EXIT.ok : STOP_EXIT[reason];
  }

  async #runOnce(first: boolean): Promise<string> {
    const output = new FrameOutput(this.#context.output);
    const command = new this.#commandClass({ ...this.#context, output }, this.#options);
    try {
      await printData(command, await command.run(), this.#format);
      if (command.isSettled) this.#exitCode = command.exitCode;
    } catch (error) {
      if (first || !(error instanceof KtsError) || error.exitCode === EXIT.usage) {
        // Print the partial output from before the failure.
        draw(this.#context.output, output.text);
        throw error;
      }
      output.err(`kts: ${error.message}\n`);
    }
    return output.text;
  }

  #draw(): void {
    const { output, terminal } = this.#context;
    if (!output.outIsTerminal) output.out(this.#frame);
    else {
      const time = zonedTimeText(this.#context.runtime.clock.nowMs(), 'second');
      const every = this.#seconds === 1 ? 'every second' : `every ${this.#seconds} seconds`;
      const lines = [`${time}, ${every}; press Ctrl-C to exit`, '', ...this.#frame.replace(/^\n|\n$/g, '').split('\n')];
      const shown = cutToScreen(lines, terminal?.rows ?? 24, terminal?.columns ?? 80);
      const text = shown.map((line) => `${line}${CLEAR_LINE}\n`).join('');
      draw(output, `${this.#drawn ? HOME : CLEAR}${text}${CLEAR_BELOW}`);
      this.#drawn = true;
    }
    output.flush();
  }

  #wait(): Promise<void> {
    return new Promise((resolve) => {
      const timer = this.#context.runtime.timers.after(this.#seconds * 1000, resolve);
      this.#wake = () => {
        timer.cancel();
        resolve();
      };
      if (this.#stoppedBy !== undefined) this.#wake();
    });
  }
}

export function watch(
  commandClass: CommandClass,
  options: ParsedOptions,
  context: CommandContext,
  format: Format,
): Promise<number> {
  return new Watch(commandClass, options, context, format).run();
}
