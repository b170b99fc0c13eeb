/** `kts top` in a terminal: looks at the cluster every few seconds, and follows the keys at once. */

import type { ActivityWatch, ClusterActivity } from '../../admin/cluster-activity.ts';
import { isCopyGroup } from '../../admin/records/copy/progress.ts';
import { asError } from '../../base/as-error.ts';
import { printable } from '../../base/printable.ts';
import { Cancellation } from '../../console/cancellation.ts';
import type { CommandContext, StopReason, Terminal } from '../../console/command.ts';
import { draw } from '../../console/output.ts';
import { paints } from '../../console/show/paint.ts';
import { picture, type Section, type View } from './frame.ts';
import { ORDERS, type Order } from './sheets.ts';

const HOME = '\u001b[H';
const CLEAR_LINE = '\u001b[K';
const CLEAR_BELOW = '\u001b[J';
/** Rates need two looks, so that the second one comes soon. */
const FIRST_MS = 1_000;

const SECTION_KEYS: Readonly<Record<string, Section | undefined>> = {
  t: 'topics',
  g: 'groups',
  b: 'brokers',
  a: undefined,
};
const ENDS: ReadonlySet<string> = new Set(['q', 'Q', '\u0003', '\u0004', '\u001b']);

export interface LiveOptions {
  readonly context: CommandContext;
  readonly terminal: Terminal;
  readonly watch: ActivityWatch;
  readonly everyMs: number;
}

export class LiveTop {
  readonly #options: LiveOptions;
  #section: Section | undefined;
  #order: Order = 'messages';
  #isPaused = false;
  #stoppedBy: StopReason | undefined;
  readonly #over = new Cancellation();
  #trouble: string | undefined;
  #activity: ClusterActivity | undefined;
  #draw: () => void = () => undefined;
  #wake: () => void = () => undefined;

  constructor(options: LiveOptions) {
    this.#options = options;
  }

  /** Returns why it was stopped, unless a key has ended it. */
  async run(): Promise<StopReason | undefined> {
    const { context, terminal } = this.#options;
    // An error of the first look is printed where the command was typed.
    await this.#look(true);
    const paint = await paints(context.output.colour);
    this.#draw = () => this.#print(terminal, paint);
    const releases = [
      context.onStop((why) => {
        this.#stoppedBy = why;
        this.#end();
      }),
      terminal.takeScreen?.() ?? (() => undefined),
      terminal.onKey?.((typed) => this.#type(typed)) ?? (() => undefined),
      terminal.onResize(() => this.#draw()),
    ];
    try {
      this.#draw();
      for (let ms = FIRST_MS; !this.#over.isCancelled; ms = this.#options.everyMs) {
        await this.#wait(ms);
        if (this.#over.isCancelled || this.#isPaused) continue;
        // Brokers that do not answer must not hold the keys.
        await this.#over.race(this.#look(false));
        this.#draw();
      }
    } finally {
      for (const release of releases.reverse()) release();
    }
    return this.#stoppedBy;
  }

  async #look(isFirst: boolean): Promise<void> {
    try {
      this.#activity = await this.#options.watch.look((group) => !isCopyGroup(group));
      this.#trouble = undefined;
    } catch (error) {
      if (isFirst) throw error;
      this.#trouble = printable(asError(error).message);
    }
  }

  /** Keys that were pressed while a look was being worked out come together. An arrow is one key of several characters. */
  #type(typed: string): void {
    for (const key of typed.startsWith('\u001b') ? [typed] : typed) this.#press(key);
  }

  #press(key: string): void {
    if (ENDS.has(key)) this.#end();
    else if (Object.hasOwn(SECTION_KEYS, key)) this.#section = SECTION_KEYS[key];
    else if (key === 's') this.#order = ORDERS[(ORDERS.indexOf(this.#order) + 1) % ORDERS.length] as Order;
    else if (key === 'p' || key === ' ') this.#isPaused = !this.#isPaused;
    if (!this.#over.isCancelled) this.#draw();
  }

  #end(): void {
    this.#over.cancel();
    this.#wake();
  }

  #print({ columns, rows }: Terminal, paint: Parameters<typeof picture>[3]): void {
    const { output, runtime } = this.#options.context;
    if (this.#activity === undefined || this.#over.isCancelled) return;
    const view: View = {
      section: this.#section,
      order: this.#order,
      isPaused: this.#isPaused,
      trouble: this.#trouble,
      time: new Date(runtime.clock.nowMs()).toTimeString().slice(0, 8),
    };
    const lines = picture(this.#activity, view, { columns, rows }, paint);
    // In one write, over what was there: nothing is cleared first, so that nothing flickers.
    draw(output, `${HOME}${lines.map((line) => `${line}${CLEAR_LINE}`).join('\r\n')}${CLEAR_BELOW}`);
    output.flush();
  }

  #wait(ms: number): Promise<void> {
    return new Promise((resolve) => {
      const timer = this.#options.context.runtime.timers.after(ms, resolve);
      this.#wake = () => {
        timer.cancel();
        resolve();
      };
      if (this.#over.isCancelled) this.#wake();
    });
  }
}
