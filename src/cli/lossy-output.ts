/** An output for a command that must finish its work even if its terminal or the reader of its pipe has gone. */
import { draw, isClosedPipe, type Output } from './output.ts';

function attempt(write: () => void): void {
  try {
    write();
  } catch (error) {
    // A closed terminal fails with EIO.
    if (!isClosedPipe(error) && (error as NodeJS.ErrnoException).code !== 'EIO') throw error;
  }
}

/** Drops the text that nobody can read any more. Nothing is buffered, so a later flush of `output` cannot fail. */
export function lossyOutput(output: Output): Output {
  const write = (action: () => void) =>
    attempt(() => {
      action();
      output.flush();
    });
  return {
    out: (text) => write(() => output.out(text)),
    draw: (text) => write(() => draw(output, text)),
    err: (text) => write(() => output.err(text)),
    bytes: (data, start, end) => write(() => output.bytes(data, start, end)),
    flush: () => undefined,
    isAbandoned: () => output.isAbandoned(),
    outIsTerminal: output.outIsTerminal,
    errIsTerminal: output.errIsTerminal,
    colour: output.colour,
  };
}
