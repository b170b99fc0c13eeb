/**
 * The whole terminal for one program, as pagers and editors take it. It is given back in every case in which the process
 * can still do so: at the end, after an error, and when the process exits for another reason.
 */
import { writeSync } from 'node:fs';
import type { ReadStream } from 'node:tty';

const TAKE = '\u001b[?1049h\u001b[?25l';
const GIVE_BACK = '\u001b[?25h\u001b[?1049l';

/** Returns the function that gives the terminal back. */
export function takeScreen(): () => void {
  let isTaken = true;
  const giveBack = (): void => {
    if (!isTaken) return;
    isTaken = false;
    process.off('exit', giveBack);
    try {
      writeSync(1, GIVE_BACK);
    } catch {
      // The terminal is gone.
    }
  };
  process.on('exit', giveBack);
  writeSync(1, TAKE);
  return giveBack;
}

/** Passes each key on as soon as it is pressed, also Ctrl-C. Returns the function that ends it. */
export function readKeys(input: ReadStream, press: (key: string) => void): () => void {
  if (!input.isTTY) return () => undefined;
  const pressed = (bytes: Buffer): void => press(bytes.toString());
  input.setRawMode(true);
  input.on('data', pressed);
  input.resume();
  return () => {
    input.off('data', pressed);
    input.setRawMode(false);
    input.pause();
  };
}
