/** The lines of a terminal, read through a prompt with line editing and history. */
import { CUT_LINE_BYTES, cutLineError, type Input } from '../../cli/input.ts';
import { BytePrompt } from '../../runtime/terminal/byte-prompt.ts';

const CHUNK_BYTES = 1 << 16;
const NEWLINE = Buffer.from('\n');

export class EditedInput implements Input {
  readonly isTerminal = true;
  readonly hasPrompt = true;
  isStopped = false;
  readonly #terminal: Input;
  readonly #prompt: BytePrompt;
  /** The submitted lines that have not been read. */
  #unread: Buffer[] = [];
  /** Until Enter arrives as a key, a line may have begun before the prompt appeared. */
  #mayBeCut = true;
  #failure: unknown;
  #wake = (): void => {};

  constructor(terminal: Input, onInterrupt: () => void) {
    this.#terminal = terminal;
    this.#prompt = new BytePrompt({
      prompt: '>',
      setRawMode: (isRaw) => terminal.setRawMode?.(isRaw),
      onLine: (line) => this.#submit(line),
      onInterrupt,
    });
    void this.#edit();
  }

  /** Keys are read even while the producer is blocked, so that Ctrl-C always works. */
  async #edit(): Promise<void> {
    const chunk = Buffer.alloc(CHUNK_BYTES);
    try {
      while (!this.#prompt.isClosed && this.#failure === undefined) {
        const size = await this.#terminal.read(chunk, 0);
        if (size === 0) break;
        const keys = chunk.subarray(0, size);
        this.#prompt.type(keys);
        this.#mayBeCut &&= !keys.includes('\r');
        this.#wake();
      }
    } catch (error) {
      this.#failure = error;
    }
    this.#close();
  }

  #submit(line: Buffer): void {
    if (this.#mayBeCut && line.length === CUT_LINE_BYTES) this.#failure = cutLineError();
    if (this.#failure === undefined) this.#unread.push(line, NEWLINE);
  }

  async read(target: Buffer, at: number): Promise<number> {
    while (this.#unread.length === 0 && !this.#prompt.isClosed) {
      await new Promise<void>((resolve) => {
        this.#wake = resolve;
      });
    }
    if (this.#unread.length === 0 && this.#failure !== undefined) throw this.#failure;
    const unread = Buffer.concat(this.#unread);
    const size = unread.copy(target, at);
    this.#unread = size < unread.length ? [unread.subarray(size)] : [];
    return size;
  }

  /** Lines that have been submitted can still be read. */
  stop(): void {
    this.isStopped ||= !this.#prompt.isClosed;
    this.#close();
  }

  #close(): void {
    this.#prompt.close();
    this.#terminal.stop();
    this.#wake();
  }
}
