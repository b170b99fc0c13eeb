/** Lines typed at a terminal, with history and the Tab key. */
import { createInterface } from 'node:readline';
import type { Readable, Writable } from 'node:stream';
import { isatty } from 'node:tty';

export interface LineEditorOptions {
  readonly prompt: () => string;
  /** Completions for the last word of the line. */
  readonly complete: (line: string) => Promise<readonly string[]>;
  /** Ctrl-C clears the line that is being typed, as in a shell, instead of ending the editor. */
  readonly clearsOnInterrupt?: boolean;
  /** The terminal; by default that of the process. */
  readonly input?: Readable;
  readonly output?: Writable;
}

/** Whether input and output are a terminal. Input from a pipe (`echo ls | kts …`) is read like any other pipe. */
export function isAtTerminal(): boolean {
  return isatty(0) && isatty(1);
}

/**
 * Passes one line after the other to `use`, until the input ends or Ctrl-D is typed, or Ctrl-C unless that clears the
 * line. The next line is passed on when `use` has resolved; what is typed or pasted before is kept until then. Ctrl-C
 * does not wait for `use`.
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
      // To the end of the line, behind which the new prompt begins; then everything before it goes.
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
      // The line was echoed amid the output of the lines before it, so it is printed again.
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
      // After Ctrl-C the outcome of the line is ignored.
      using.catch(() => {});
      if ((await Promise.race([using, interrupted.promise])) === 'end') return;
    }
  } finally {
    editor.close();
  }
}
