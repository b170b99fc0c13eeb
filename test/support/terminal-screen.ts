/** The screen of a terminal, as far as `kts top` uses one. Any other control sequence on the alternate screen is recorded. */
import { stripVTControlCharacters } from 'node:util';

const SEQUENCE = /\u001b(?:\[([?\d;]*)([A-Za-z])|\]52;c;([^\u0007]*)\u0007)|([^\u001b]+)/y;

export class TerminalScreen {
  /** With their colour codes. */
  lines: string[] = [];
  /** What has been printed on the normal screen. */
  printed = '';
  clipboard: string | undefined;
  isAlternate = false;
  isCursorHidden = false;
  marksPastes = false;
  readonly unexpected: string[] = [];
  #row = 0;
  /** The start of a sequence whose end has not arrived. */
  #rest = '';
  #onWrite: (() => void) | undefined;

  get text(): string {
    return stripVTControlCharacters(this.lines.join('\n'));
  }

  write(data: string): void {
    const input = this.#rest + data;
    let at = 0;
    for (let match = matchAt(input, at); match !== null; match = matchAt(input, at)) {
      this.#apply(match);
      at += match[0].length;
    }
    this.#rest = input.slice(at);
    this.#onWrite?.();
  }

  #apply([whole, argument, code, copied, text]: RegExpExecArray): void {
    if (copied !== undefined) this.clipboard = Buffer.from(copied, 'base64').toString();
    else if (argument === '?1049') {
      this.isAlternate = code === 'h';
      this.lines = [];
    } else if (argument === '?25') this.isCursorHidden = code === 'l';
    else if (argument === '?2004') this.marksPastes = code === 'h';
    else if (!this.isAlternate) this.printed += whole;
    else if (code === 'H') {
      this.#row = Number(argument) - 1;
      this.lines[this.#row] = '';
    } else if (code === 'm' || (text !== undefined && !/\p{Cc}/u.test(text))) this.lines[this.#row] += whole;
    else if (code !== 'K') this.unexpected.push(whole);
  }

  /** Resolves as soon as the condition holds after a write. On a timeout, the error shows the screen. */
  until(condition: RegExp | (() => boolean), timeoutMs = 30_000): Promise<string> {
    const holds = condition instanceof RegExp ? () => condition.test(this.text) : condition;
    return new Promise((resolve, reject) => {
      const fail = () => reject(new Error(`waited in vain for ${condition}:\n${this.text}\n${this.printed}`));
      const timer = setTimeout(fail, timeoutMs);
      this.#onWrite = () => {
        if (!holds()) return;
        clearTimeout(timer);
        this.#onWrite = undefined;
        resolve(this.text);
      };
      this.#onWrite();
    });
  }
}

function matchAt(input: string, at: number): RegExpExecArray | null {
  SEQUENCE.lastIndex = at;
  return SEQUENCE.exec(input);
}
