/**
 * Switches to the terminal's alternate screen, as pagers and editors do. The normal screen is restored whenever the
 * process still can: on completion, after an error, and on exit.
 */
import type { EventEmitter } from 'node:events';
import { writeSync } from 'node:fs';
import type { ReadStream } from 'node:tty';

/** Also hides the cursor, and makes the terminal mark pasted text, so that it is not mistaken for keys. */
const ENTER_SCREEN = '\u001b[?1049h\u001b[?25l\u001b[?2004h';
const LEAVE_SCREEN = '\u001b[?2004l\u001b[?25h\u001b[?1049l';
/** The message of a crash must appear on the normal screen. */
const ENDINGS = ['exit', 'uncaughtExceptionMonitor', 'unhandledRejection'];

/** Returns a function that restores the terminal. */
export function takeScreen(): () => void {
  let isTaken = true;
  const restore = (): void => {
    if (!isTaken) return;
    isTaken = false;
    for (const event of ENDINGS) process.off(event, restore);
    try {
      writeSync(1, LEAVE_SCREEN);
    } catch {
      // The terminal is gone.
    }
  };
  for (const event of ENDINGS) (process as EventEmitter).prependListener(event, restore);
  writeSync(1, ENTER_SCREEN);
  return restore;
}

/** Delivers each key as soon as it is pressed, including Ctrl-C. Returns a function that stops reading. */
export function readKeys(input: ReadStream, press: (key: string) => void): () => void {
  if (!input.isTTY) return () => undefined;
  const decoder = new TextDecoder();
  const pressed = (bytes: Buffer): void => press(decoder.decode(bytes, { stream: true }));
  input.setRawMode(true);
  input.on('data', pressed);
  input.resume();
  return () => {
    input.off('data', pressed);
    input.setRawMode(false);
    input.pause();
  };
}
