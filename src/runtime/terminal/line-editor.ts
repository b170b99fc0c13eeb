/** Reads lines from a terminal, with history and tab completion. */
import { createInterface } from 'node:readline';
import type { Readable, Writable } from 'node:stream';
import { isatty } from 'node:tty';

export interface LineEditorOptions {
  readonly prompt: () => string;
  /** Completions for the last word of the line. */
  readonly complete: (line: string) => Promise<readonly string[]>;
  /** If true, Ctrl-C clears the current line, as in a shell, instead of closing the editor. */
  readonly clearsOnInterrupt?: boolean;
  /** The terminal streams. Default to stdin and stdout. */
  readonly input?: Readable;
  readonly output?: Writable;
}

/** Reports whether both stdin and stdout are terminals. Piped input (`echo ls | kts …`) is read like any other pipe. */
export function isAtTerminal(): boolean {
  return isatty(0) && isatty(1);
}

/**
 * Passes each line to `use` until the input ends or the user presses Ctrl-D, or Ctrl-C unless that clears the line. The
 * next line is passed once `use` has resolved; anything typed or pasted earlier is queued. Ctrl-C does not wait for
 * `use`.
 */
export async function editLines(
  options: LineEditorOptions,
  use: (line: string) => Promise<'continue' | 'end'>,
): Promise<void> {
  const { input = process.stdin, output = process.stdout } = options;
  const completer = (line: string, done: (error: Error | null, found: [string[], string]) => void): void => {
    const word = line.slice(line.lastIndexOf(' ') + 1);
    options.complete(line).then(
      (found) => done(null, [[...found], word]),
      () => done(null, [[], word]),
    );
  };
  const editor = createInterface({ input, output, terminal: true, completer, historySize: 1000 });
  const typed: string[] = [];
  const interrupted = Promise.withResolvers<'end'>();
  let wake = (): void => {};
  let isClosed = false;
  editor.on('line', (line) => {
    typed.push(line);
    wake();
  });
  editor.on('close', () => {
    isClosed = true;
    wake();
  });
  editor.on('SIGINT', () => {
    if (options.clearsOnInterrupt) {
      // Move to the end of the line so that the new prompt follows it, then delete the line's content.
      editor.write(null, { ctrl: true, name: 'e' });
      output.write('^C\n');
      editor.write(null, { ctrl: true, name: 'u' });
      return;
    }
    interrupted.resolve('end');
    typed.length = 0;
    editor.close();
  });
  const next = async (): Promise<string | undefined> => {
    const ahead = typed.shift();
    if (ahead !== undefined) {
      // The line was echoed in the middle of earlier output, so print it again.
      output.write(`${options.prompt()}${ahead}\n`);
      return ahead;
    }
    if (!isClosed) {
      editor.setPrompt(options.prompt());
      editor.prompt(true);
      await new Promise<void>((resolve) => {
        wake = resolve;
      });
    }
    return typed.shift();
  };
  try {
    for (;;) {
      const line = await next();
      if (line === undefined) {
        // The shell prints its own prompt on a new line.
        output.write('\n');
        return;
      }
      const using = use(line);
      // After Ctrl-C, the line's result is ignored.
      using.catch(() => {});
      if ((await Promise.race([using, interrupted.promise])) === 'end') return;
    }
  } finally {
    editor.close();
  }
}
